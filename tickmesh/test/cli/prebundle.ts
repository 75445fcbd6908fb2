/**
 * Returns an option for a project's Vite configuration. Under `tickmesh dev`, Vite bundles an installed package once,
 * but serves a linked one as hundreds of modules. With this option it treats the entries like installed ones.
 */
export function prebundle(...moreEntries: readonly string[]): string {
  const include = ['tickmesh', ...['client', ...moreEntries].map((entry) => `tickmesh/${entry}`)]
  return `optimizeDeps: ${JSON.stringify({ include })}`
}
