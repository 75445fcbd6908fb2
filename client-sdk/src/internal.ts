/** What the other entries of Tickmesh use of the client. Games cannot rely on it. */
export { addStyle } from './page/add-style.ts'
export { realHost, takeFocus } from './real-host.ts'
