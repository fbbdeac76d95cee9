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

// The other numbers on the page have Latin digits too.
const dateFormat = { dateStyle: "medium", timeStyle: "short", numberingSystem: "latn" };
for (const time of document.querySelectorAll("time")) {
  time.title = time.textContent;
  time.textContent = new Date(time.dateTime).toLocaleString(document.documentElement.lang, dateFormat);
}
