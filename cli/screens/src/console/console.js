// Makes the pages of the console live, and shows their dialogs. `server` has the functions `follow`, `post` and `reload`
// at the end of this file; Cockpit has another way to the console.

// Time without an update after which a page counts as old. The console sends one each second.
const SILENCE_MS = 8000;

// Time between the updates of a hidden page, whose tab still shows the headline.
const HIDDEN_PAUSE_MS = 4000;

// Gives `target` the content of `source`. Unchanged elements stay, so they keep focus, selection and scroll position.
function merge(target, source) {
  const sources = [...source.childNodes];
  while (target.childNodes.length > sources.length) target.lastChild.remove();
  sources.forEach((wanted, index) => {
    const present = target.childNodes[index];
    if (!present) target.append(wanted);
    else if (present.nodeName !== wanted.nodeName) present.replaceWith(wanted);
    else if (present.nodeType !== Node.ELEMENT_NODE) {
      if (present.data !== wanted.data) present.data = wanted.data;
    } else if (!present.isEqualNode(wanted)) {
      // The user opens and closes details.
      for (const name of present.getAttributeNames()) if (name !== "open" && !wanted.hasAttribute(name)) present.removeAttribute(name);
      for (const { name, value } of wanted.attributes) present.setAttribute(name, value);
      merge(present, wanted);
    }
  });
}

function followCluster(server) {
  const body = document.body;
  let timer, lastTitle = document.title;
  const markOld = () => {
    body.classList.add("is-old");
    if (body.isConnected) document.title = "✕ No reply from the console";
  };
  const show = (json) => {
    const { title, ...parts } = JSON.parse(json);
    document.title = lastTitle = title ?? lastTitle;
    for (const [id, html] of Object.entries(parts)) {
      merge(body.querySelector(`#${id}`), Object.assign(document.createElement("template"), { innerHTML: html }).content);
    }
    body.classList.toggle("is-old", Boolean(body.querySelector("[data-silent]")));
    clearTimeout(timer);
    timer = setTimeout(markOld, SILENCE_MS);
  };
  server.follow(body.dataset.live, show, markOld);
}

function activateDialogs(server) {
  const dialog = document.querySelector("dialog");
  const waiting = dialog.innerHTML;
  let number = 0;
  const request = async (fields) => {
    const mine = ++number;
    dialog.innerHTML = waiting;
    if (!dialog.open) dialog.showModal();
    const text = document.querySelector("textarea")?.value ?? "";
    const html = await server.post("dialog", new URLSearchParams({ ...fields, text })).catch(() => null);
    if (mine !== number) return;
    if (html) dialog.innerHTML = html;
    else dialog.querySelector("h2").textContent = "No reply from the console. Check the cluster before you try again.";
    // A result must be seen, even if the user did not wait for it.
    if (!dialog.open && fields.harm) dialog.showModal();
    dialog.querySelector("[autofocus]")?.focus();
  };
  document.body.addEventListener("click", ({ target }) => {
    const line = target.closest("button[data-line]")?.dataset.line;
    if (line) request({ line });
    if (target.closest("[data-close]")) dialog.close();
  });
  dialog.addEventListener("change", ({ target }) => target.matches("select") && request({ line: target.value }));
  dialog.addEventListener("submit", (event) => {
    event.preventDefault();
    request(Object.fromEntries(new FormData(event.target)));
  });
  dialog.addEventListener("close", () => dialog.querySelector("[data-reload]") && server.reload());
}

// Selects the line that a link names, and shows the plan for the text whenever the user pauses.
function activateEditor(server, editor) {
  const line = Number(editor.dataset.line);
  if (line) {
    const lines = editor.value.split("\n");
    const end = lines.slice(0, line).join("\n").length;
    editor.focus();
    editor.setSelectionRange(end - (lines[line - 1] ?? "").length, end);
    editor.scrollTop = (editor.scrollHeight * (line - 3)) / lines.length;
  }
  let timer, number = 0;
  editor.addEventListener("input", () => {
    clearTimeout(timer);
    timer = setTimeout(async () => {
      const mine = ++number;
      const plan = await server.post("plan", new URLSearchParams({ text: editor.value }));
      if (mine === number) document.getElementById("plan").innerHTML = plan;
    }, 300);
  });
}

function activatePage(server) {
  if (document.body.dataset.live) followCluster(server);
  activateDialogs(server);
  document.querySelectorAll("textarea").forEach((editor) => activateEditor(server, editor));
}

// A browser opens at most six connections to one host. So only visible pages keep theirs; others connect for one update.
function followStream(path, show, onerror) {
  let stream, timer;
  const reconnect = () => {
    stream?.close();
    clearTimeout(timer);
    timer = setTimeout(() => {
      stream = Object.assign(new EventSource(path), { onmessage, onerror });
    }, document.hidden ? HIDDEN_PAUSE_MS : 0);
  };
  const onmessage = (event) => {
    show(event.data);
    if (document.hidden) reconnect();
  };
  document.addEventListener("visibilitychange", reconnect);
  reconnect();
}

if (!window.cockpit) {
  activatePage({
    follow: followStream,
    post: async (path, body) => (await fetch(path, { method: "POST", body })).text(),
    reload: () => location.reload(),
  });
}
