import { make } from "./dom.js";
import { plainText } from "./fields.js";

/** A text field with line numbers, which fills its dialog. */
export function codeEditor(label: string, name: string, text: string) {
  const numbers = make("span", { class: "numbers", "aria-hidden": "true" });
  const input = make("textarea", { name, ...plainText, dir: "ltr", wrap: "off" });
  const lines = () => input.value.split("\n");
  const follow = () => numbers.scrollTo(0, input.scrollTop);
  let frame = 0;

  function drawNumbers(marked = 0): void {
    cancelAnimationFrame(frame);
    const all = lines().map((_, index) => `${index + 1}\n`);
    if (marked) numbers.replaceChildren(all.slice(0, marked - 1).join(""), make("mark", {}, all[marked - 1]), all.slice(marked).join(""));
    else numbers.replaceChildren(all.join(""));
    follow();
  }

  /** Marks a line, counted from 1, and puts the cursor before its text. */
  function goTo(wanted: number): void {
    const all = lines();
    const line = Math.min(wanted, all.length);
    const start = all.slice(0, line - 1).reduce((length, one) => length + one.length + 1, 0);
    const cursor = start + Math.max(0, all[line - 1]?.search(/\S/) ?? 0);
    input.setSelectionRange(cursor, cursor);
    input.focus({ preventScroll: true });
    input.scrollTo(0, line * parseFloat(getComputedStyle(input).lineHeight) - input.clientHeight / 2);
    drawNumbers(line);
  }

  input.value = text;
  input.setSelectionRange(0, 0);
  // Text from an input method causes an event for each of its lines.
  input.addEventListener("input", () => {
    cancelAnimationFrame(frame);
    frame = requestAnimationFrame(() => drawNumbers());
  });
  input.addEventListener("scroll", follow);
  drawNumbers();
  return { field: make("label", {}, make("span", {}, label), make("span", { class: "editor", dir: "ltr" }, numbers, input)), goTo };
}
