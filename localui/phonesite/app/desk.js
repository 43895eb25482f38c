// The pages and tabs that a health post has in addition to a phone's.

/** @type {Record<string, (app: any, query: Record<string, string>, id: string) => object>} */
const pages = {};

/**
 * deskPage returns the post's page for a route, if it differs from the phone's.
 * @param {any} app
 * @param {string} name
 */
export const deskPage = (app, name) => (app.work.book.post ? pages[name] : undefined);

/**
 * deskTabs returns the phone's tabs, and on a post its own as well.
 * @param {any} app
 * @param {string[][]} tabs
 */
export const deskTabs = (app, tabs) => tabs;
