/** In builds and in Node, `#development` is this file. Pages under a dev server get development-on.ts. */
export const IN_DEVELOPMENT = false
