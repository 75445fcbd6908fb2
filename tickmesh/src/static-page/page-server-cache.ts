import type { PageOptions } from './page-headers.ts'
import { type PageServer, servePage } from './static-files.ts'

export interface BuiltPage {
  readonly folder: string
  readonly options: PageOptions
}

/** Returns a function that lists a page's folder only when the page has changed. */
export function pageServerCache(): (page: BuiltPage) => PageServer {
  let listed: { readonly key: string; readonly serve: PageServer } | undefined
  return (page) => {
    const key = JSON.stringify(page)
    if (listed?.key !== key) listed = { key, serve: servePage(page.folder, page.options) }
    return listed.serve
  }
}
