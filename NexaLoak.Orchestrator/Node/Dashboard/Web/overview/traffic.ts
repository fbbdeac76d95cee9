import type { LiveTraffic } from "../api/schema.js";
import { t } from "../texts/translate.js";
import { type Child, make, redraw } from "../ui/dom.js";
import { bytes, clock, day, plainBytes, sum } from "../ui/format.js";
import { button, card, hint } from "../ui/widgets.js";

const lastDay = { name: t("{count} h", { count: 24 }), bars: 24, hours: 1, labelEvery: 4 };
const ranges = [
  lastDay,
  { name: t("{count:# day|# days}", { count: 7 }), bars: 28, hours: 6, labelEvery: 8 },
  { name: t("{count:# day|# days}", { count: 30 }), bars: 30, hours: 24, labelEvery: 7 },
];
const keySteps: Record<string, number> = { ArrowLeft: -1, ArrowRight: 1, Home: -Infinity, End: Infinity };
const top = 8;
const bottom = 150;

let range = lastDay;

/** The bar that the pointer or the arrow keys have selected. */
let selected: number | undefined;

function select(index: number | undefined): void {
  const before = selected;
  selected = index === undefined ? undefined : Math.max(0, Math.min(range.bars - 1, index));
  if (selected !== before) redraw();
}

export function trafficCard(traffic: LiveTraffic | null): HTMLElement {
  const choices = ranges.map(one => button(one.name, () => {
    range = one;
    selected = undefined;
    redraw();
  }, { "aria-pressed": String(one === range) }));
  return card("traffic", t("Traffic"), traffic && make("div", { class: "choice", role: "group", "aria-label": t("Time range") }, choices),
    traffic ? chart(traffic) : hint(t("No traffic has been recorded yet.")));
}

function chart(traffic: LiveTraffic): Child {
  const { bars, hours, labelEvery } = range;
  const values = Array.from({ length: bars }, (_, index) => sum(traffic.bytes.slice((bars - 1 - index) * hours, (bars - index) * hours)));
  const timeOf = (index: number) => Date.parse(traffic.hour) - (bars - 1 - index) * hours * 3600000;
  const describe = (index: number) => `${day(timeOf(index))}${hours < 24 ? ` ${clock(timeOf(index))}` : ""}: ${bytes(values[index] ?? 0)}`;
  const lines = gridLines(Math.max(...values, 1));
  const x = (position: number) => `${(100 * position / bars).toFixed(2)}%`;
  const y = (value: number) => Math.round(bottom - (bottom - top) * value / Math.max(...lines));
  const current = selected ?? bars - 1;

  const onpointermove = ({ clientX, currentTarget }: PointerEvent) => {
    const box = (currentTarget as Element).getBoundingClientRect();
    select(Math.floor(bars * (clientX - box.left) / box.width));
  };
  const onkeydown = (event: KeyboardEvent) => {
    const step = keySteps[event.key];
    if (step === undefined) return;
    event.preventDefault();
    select(current + step);
  };
  return [
    hint(selected === undefined ? t("{size} in total", { size: bytes(sum(values)) }) : describe(selected)),
    make("div", {
      class: "chart", dir: "ltr", tabindex: 0, role: "slider", onpointermove, onkeydown, onpointerleave: () => select(undefined),
      "aria-label": t("Traffic"), "aria-valuemin": 0, "aria-valuemax": bars - 1, "aria-valuenow": current,
      "aria-valuetext": describe(current),
    }, make("svg", { "aria-hidden": "true" },
      lines.map(value => [
        make("line", { x1: 0, x2: "100%", y1: y(value), y2: y(value) }),
        make("text", { x: -8, y: y(value) + 4, "text-anchor": "end" }, plainBytes(value)),
      ]),
      values.map((value, index) => [
        make("rect", { class: index === selected && "selected", x: x(index + .14), y: y(value), width: x(.72), height: bottom - y(value) }),
        index % labelEvery === 1
          && make("text", { x: x(index + .5), y: bottom + 16, "text-anchor": "middle" }, (hours === 1 ? clock : day)(timeOf(index))),
      ]))),
  ];
}

/** Up to five round sizes, from zero to at least the highest value. */
function gridLines(highest: number): number[] {
  const unit = 1024 ** Math.floor(Math.log2(highest) / 10);
  const step = unit * ([.25, .5, 1, 2, 5, 10, 20, 50, 100, 200].find(factor => highest / (factor * unit) <= 3.2) ?? 500);
  return Array.from({ length: Math.ceil(highest / step) + 1 }, (_, index) => index * step);
}
