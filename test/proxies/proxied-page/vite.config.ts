/** As docs/operations/proxies.md says. */
export default { base: './' }
