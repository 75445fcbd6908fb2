import { readManifest } from '../static-page/page-manifest.ts'

/** Where browsers find the page. `serverUrl` is the WebSocket URL, and `folder` that of the built page. */
export function pageUrl(serverUrl: string, folder: string | undefined): string {
  const base = folder === undefined ? '/' : readManifest(folder).base
  return new URL(serverUrl.replace(/^ws/, 'http')).origin + (/^\/[^/]/.test(base) ? base : '')
}
