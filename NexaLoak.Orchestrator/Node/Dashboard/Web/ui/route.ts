import { redraw } from "./dom.js";

/** The page and its subject in the URL's fragment, such as #users or #user/NAME. */
export function currentRoute(): { page: string; name: string } {
  const [page = "", ...rest] = location.hash.slice(1).split("/");
  const name = rest.join("/");
  try {
    return { page, name: decodeURIComponent(name) };
  } catch {
    // A typed link may have a bare percent sign.
    return { page, name };
  }
}

export const userLink = (name: string) => `#user/${encodeURIComponent(name)}`;
export const serverLink = (name: string) => `#server/${encodeURIComponent(name)}`;

/** Opens a page. It takes the current one's place in the history if that no longer exists. */
export function go(link: string, history: "pushState" | "replaceState" = "pushState"): void {
  window.history[history](null, "", link);
  scrollTo(0, 0);
  redraw();
}
