/** mutative's other builds read `process.env`, which a page that plain Rollup has bundled lacks. This one has no types. */
declare module 'mutative/dist/mutative.esm.production.min.mjs' {
  export { create, current, isDraft, original } from 'mutative'
}
