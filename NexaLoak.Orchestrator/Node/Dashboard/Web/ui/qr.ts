import { t } from "../texts/translate.js";
import { make } from "./dom.js";

/** Draws the server's QR code, which has one string per row, with 1 for a dark module. */
export function qrCode({ rows }: { rows: readonly string[] }): Element {
  const modules = rows.flatMap((row, y) => [...row.matchAll(/1+/g)].map(({ 0: run, index: x }) => `M${x} ${y}h${run.length}v1H${x}z`));
  return make("svg", { class: "qr", viewBox: `0 0 ${rows.length} ${rows.length}`, role: "img", "aria-label": t("QR code") },
    make("path", { d: modules.join(""), "shape-rendering": "crispEdges" }));
}
