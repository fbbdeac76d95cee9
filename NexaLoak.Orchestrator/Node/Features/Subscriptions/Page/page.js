const toast = document.getElementById("toast");
let toastTimer;

async function copy(element) {
  try {
    await navigator.clipboard.writeText(element.textContent);
    return true;
  } catch {
    // The browsers inside messenger apps often deny the clipboard API.
    window.getSelection().selectAllChildren(element);
    return document.execCommand("copy");
  }
}

for (const button of document.querySelectorAll("code + button")) {
  button.hidden = false;
  button.addEventListener("click", async () => {
    const copied = await copy(button.previousElementSibling);
    toast.textContent = copied ? toast.dataset.copied : toast.dataset.failed;
    clearTimeout(toastTimer);
    toastTimer = setTimeout(() => toast.replaceChildren(), 3000);
  });
}

const agents = { android: /Android/, apple: /iPhone|iPad/, desktop: /Windows/ };
const platform = Object.keys(agents).find((name) => agents[name].test(navigator.userAgent));
for (const link of document.querySelectorAll("[data-platforms]")) {
  link.hidden = platform !== undefined && !link.dataset.platforms.includes(platform);
}

for (const time of document.querySelectorAll("time")) {
  time.title = time.textContent;
  time.textContent = new Date(time.dateTime).toLocaleString(document.documentElement.lang, { dateStyle: "medium", timeStyle: "short" });
}
