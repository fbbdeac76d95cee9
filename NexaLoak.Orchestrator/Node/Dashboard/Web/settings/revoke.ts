import { ApiError, call } from "../api/client.js";
import { refresh } from "../api/resources.js";
import type { Token } from "../api/schema.js";
import { caller } from "../api/session.js";
import { t } from "../texts/translate.js";
import { openDialog } from "../ui/dialog.js";
import { checkbox } from "../ui/fields.js";
import { say } from "../ui/notification.js";
import { paragraph } from "../ui/widgets.js";
import { allTokens, endsLastLogin, type Entrances, lockoutWarning } from "./lockout.js";

/** What a token has created, directly or through others. This device's login is spared, with all that it has created. */
function descendants(name: string, tokens: readonly Token[]): string[] {
  const found = new Set([name]);
  for (const parent of found) {
    for (const token of tokens) if (token.createdBy === parent && token.name !== caller?.name) found.add(token.name);
  }
  return [...found].slice(1);
}

// A repeated attempt finds some tokens revoked already.
const remove = (name: string) => call("DELETE /tokens/{name}", { name }).catch((error: unknown) => {
  if (!(error instanceof ApiError && error.status === 404)) throw error;
});

/** The list is read again, because the login may have created more since the page has loaded. */
async function removeDescendants(name: string): Promise<void> {
  const { items } = await call("GET /tokens", allTokens);
  // With the most distant first, a retry still finds the rest.
  for (const descendant of descendants(name, items).reverse()) await remove(descendant);
}

export function revoke(name: string, tokens: readonly Token[], entrances?: Entrances): void {
  const created = descendants(name, tokens);
  const isOwn = name === caller?.name;
  openDialog({
    title: t("{action}: {name}", { action: t("Revoke"), name }),
    content: [
      paragraph(t("The device or program that uses it loses access at once.")),
      entrances && endsLastLogin(entrances, [name, ...created]) && lockoutWarning(),
      created.length > 0 && checkbox(t("Also revoke what it created: {names}", { names: created.join(", ") }), "created"),
    ],
    confirm: t("Revoke"),
    danger: true,
    submit: async values => {
      // Another login must end before it creates more. This one is needed until the end.
      if (!isOwn) await remove(name);
      if (values.isChecked("created")) await removeDescendants(name);
      if (isOwn) await remove(name);
      void refresh();
      say(t("Done."));
      return undefined;
    },
  });
}
