// Makes the present page live. `server` has the functions `follow` and `post` below, for another way to the console.
function activatePage(server) {
  // Replaces the changing part of the page whenever the console sends it.
  const live = document.querySelector("[data-live]");
  if (live) {
    const show = (html) => {
      live.innerHTML = html;
      document.body.classList.remove("is-old");
    };
    server.follow(live.dataset.live, show, () => document.body.classList.add("is-old"));
  }

  // Shows the plan for the text in the editor, once the user pauses.
  const editor = document.querySelector("[data-plan]");
  let timer, number = 0;
  editor?.addEventListener("input", () => {
    clearTimeout(timer);
    timer = setTimeout(async () => {
      const mine = ++number;
      const plan = await server.post(editor.dataset.plan, new URLSearchParams({ text: editor.value }));
      if (mine === number) document.getElementById("plan").innerHTML = plan;
    }, 300);
  });
}

if (!window.cockpit) {
  activatePage({
    follow(path, show, onerror) {
      Object.assign(new EventSource(path), { onmessage: (event) => show(event.data), onerror });
    },
    post: async (path, body) => (await fetch(path, { method: "POST", body })).text(),
  });
}
