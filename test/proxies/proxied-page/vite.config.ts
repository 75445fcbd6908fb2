/** As docs/proxies.md says. */
export default { base: './' }
