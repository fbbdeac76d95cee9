// The build replaces each line with its module, because the texts compress better as one file.
export * from "./common.js";
export * from "./overview.js";
export * from "./servers.js";
export * from "./settings.js";
export * from "./users.js";
export * from "./vpn.js";
