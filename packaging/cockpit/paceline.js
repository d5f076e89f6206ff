// Runs `paceline console` with the rights of the logged-in user, and shows its pages. The browser cannot reach the port
// of the console, so links and dialogs become requests through Cockpit.
const headers = { Host: "localhost", Origin: "http://localhost" };
let http, root, base, stream;

// Returns the path below the root for a link of the present page.
function resolve(link) {
  const url = new URL(link, `http://localhost${base}`);
  return (url.pathname + url.search).slice(root.length);
}

const request = (method, path, body = "") => http.request({ method, path: root + path, headers, body: String(body) });

// Returns the text of a reply, also of an error page.
const read = (reply) => new Promise((resolve) => reply.done(resolve).fail((error, text) => resolve(text || error.message)));

const server = {
  follow(path, show, onerror) {
    let rest = "";
    const mine = stream = request("GET", resolve(path));
    mine.stream((text) => {
      const events = (rest + text).split("\n\n");
      rest = events.pop();
      events.forEach((event) => show(event.replace(/^data: /, "")));
    });
    mine.always(() => stream === mine && onerror());
  },
  post: (path, fields) => read(request("POST", resolve(path), fields)),
  reload: () => showLocation(),
};

async function showPage(reply) {
  const page = await reply, old = stream;
  stream = null;
  old?.close();
  base = page.match(/<base href="(.*)">/)?.[1];
  if (!base) return showError(page);
  // The parser would apply the base of the console's pages, which Cockpit forbids.
  document.body.replaceWith(new DOMParser().parseFromString(page.replace(/<base .*>/, ""), "text/html").body);
  activatePage(server);
}

const showLocation = () => showPage(read(request("GET", cockpit.location.options.page ?? "")));

function showError(text) {
  const message = Object.assign(document.createElement("pre"), { textContent: text });
  document.body.replaceChildren(message);
}

async function open(link) {
  const url = new URL(link);
  [http, root] = [cockpit.http(Number(url.port), { address: url.hostname }), url.pathname];
  await request("GET", "").response((_, reply) => { headers.Cookie = reply["set-cookie"].split(";")[0]; });
  cockpit.addEventListener("locationchanged", showLocation);
  showLocation();
}

document.addEventListener("click", (event) => {
  const path = event.target.closest("a")?.getAttribute("href");
  if (!path) return;
  event.preventDefault();
  const page = resolve(path);
  if (page === (cockpit.location.options.page ?? "")) showLocation();
  else cockpit.location.go([], { page });
});

// With a terminal, the console ends when the page is closed.
let output = "", isOpen = false;
cockpit.spawn(["paceline", "console", "--port", "0"], { pty: true, environ: ["NO_COLOR=1"] })
  .stream((text) => {
    output += text;
    const link = output.match(/^(http:\S+)\s/)?.[1];
    if (link && !isOpen) open(link);
    isOpen ||= Boolean(link);
  })
  .always(() => isOpen || showError(output || "paceline console has ended"));
