// Runs `paceline console` with the rights of the logged-in user, and shows its pages. The browser cannot reach the port
// of the console, so links and forms become requests through Cockpit.
const headers = { Host: "localhost", Origin: "http://localhost" };
let http, root, stream;

const request = (method, path, body = "") => http.request({ method, path: root + path, headers, body: String(body) });

// Returns the text of a reply, also of an error page.
const read = (reply) => new Promise((resolve) => reply.done(resolve).fail((error, text) => resolve(text || error.message)));

const server = {
  follow(path, show, onerror) {
    let rest = "";
    const mine = stream = request("GET", path);
    mine.stream((text) => {
      const events = (rest + text).split("\n\n");
      rest = events.pop();
      if (events.length > 0) show(events.pop().replace(/^data: /gm, ""));
    });
    mine.always(() => stream === mine && onerror());
  },
  post: (path, fields) => read(request("POST", path, fields)),
};

async function showPage(reply) {
  const page = await reply, old = stream;
  stream = null;
  old?.close();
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
  const page = path === "." ? "" : path;
  if (page === (cockpit.location.options.page ?? "")) showLocation();
  else cockpit.location.go([], { page });
});

document.addEventListener("submit", (event) => {
  event.preventDefault();
  const fields = new URLSearchParams(new FormData(event.target, event.submitter));
  showPage(server.post(event.target.getAttribute("action"), fields));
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
