/** Content for an element. Text always stays text. Booleans, null and undefined are left out. */
export type Child = Node | string | number | boolean | null | undefined | readonly Child[];

const handlerNames = ["onclick", "oninput", "onsubmit", "onkeydown", "onpointermove", "onpointerleave"] as const;
type Handlers = Partial<Pick<GlobalEventHandlers, (typeof handlerNames)[number]>>;
export type Attributes = Handlers & Record<string, string | number | boolean | null | undefined | Handlers[keyof Handlers]>;

const svgTags = new Set(["svg", "path", "rect", "line", "circle", "text"]);

type Html = HTMLElementTagNameMap;

export function make<Tag extends keyof Html>(tag: Tag, attributes?: Attributes, ...children: Child[]): Html[Tag];
export function make(tag: keyof SVGElementTagNameMap, attributes?: Attributes, ...children: Child[]): Element;
export function make(tag: string, attributes: Attributes = {}, ...children: Child[]): Element {
  const element = svgTags.has(tag) ? document.createElementNS("http://www.w3.org/2000/svg", tag) : document.createElement(tag);
  for (const [name, value] of Object.entries(attributes)) {
    if (typeof value === "function") Reflect.set(element, name, value);
    else if (value != null && value !== false) element.setAttribute(name, value === true ? "" : String(value));
  }
  for (const node of nodesOf(children)) element.append(node);
  return element;
}

function nodesOf(child: Child): Node[] {
  if (child instanceof Node) return [child];
  if (child == null || child === "" || typeof child === "boolean") return [];
  return typeof child === "object" ? child.flatMap(nodesOf) : [new Text(String(child))];
}

export function byId(id: string): HTMLElement {
  const element = document.getElementById(id);
  if (!element) throw new Error(`The page has no element #${id}.`);
  return element;
}

/** Gives an element these children. Only what differs is touched, so focus, selection, typed text and scroll positions stay. */
export function patchChildren(parent: Element, children: Child): void {
  const present = [...parent.childNodes];
  const wanted = nodesOf(children);
  const wantedIds = new Set(wanted.map(idOf));
  const kept = present.filter(node => !idOf(node) || wantedIds.has(idOf(node)));
  let place = parent.firstChild;
  for (const node of wanted) {
    // An element with an ID is found wherever it has moved to. Any other node only takes over the next one.
    const index = (idOf(node) ? kept : kept.slice(0, 1)).findIndex(old => old.nodeName === node.nodeName && idOf(old) === idOf(node));
    const old = index < 0 ? undefined : kept.splice(0, index + 1).at(-1);
    if (old) {
      removeBetween(place, old);
      patch(old, node);
      place = old.nextSibling;
    } else {
      parent.insertBefore(node, place);
    }
  }
  removeBetween(place, null);
}

const idOf = (node: Node) => node instanceof Element ? node.id : "";

function removeBetween(first: ChildNode | null, end: ChildNode | null): void {
  for (let node = first; node && node !== end;) {
    const next = node.nextSibling;
    node.remove();
    node = next;
  }
}

function patch(old: Node, wanted: Node): void {
  if (!(old instanceof Element && wanted instanceof Element)) {
    if (old.nodeValue !== wanted.nodeValue) old.nodeValue = wanted.nodeValue;
    return;
  }
  // The reader decides whether details are open.
  for (const name of old.getAttributeNames()) {
    if (!wanted.hasAttribute(name) && name !== "open") old.removeAttribute(name);
  }
  for (const { name, value } of wanted.attributes) {
    if (old.getAttribute(name) !== value) old.setAttribute(name, value);
  }
  for (const name of handlerNames) Reflect.set(old, name, Reflect.get(wanted, name));
  if (old instanceof HTMLInputElement) old.checked = wanted.hasAttribute("checked");
  patchChildren(old, [...wanted.childNodes]);
}

let draw: (() => void) | undefined;
let isDue = false;

export function drawWith(drawing: () => void): void {
  draw = drawing;
}

/** Draws the page again from the current state, once for all changes that the running code makes. */
export function redraw(): void {
  if (isDue) return;
  isDue = true;
  queueMicrotask(() => {
    isDue = false;
    draw?.();
  });
}
