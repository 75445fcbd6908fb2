/** The TLS parameters that the URLs of all stores share: `tls`, `ca=FILE`, `cert=FILE` and `key=FILE`. */
import { readFile } from 'node:fs/promises'
import { NetError } from '@tickmesh/shared'
import { withHome } from '../../../env/normalize-setting.ts'

export const TLS_PARAMETERS = ['tls', 'ca', 'cert', 'key'] as const

/** Paths of PEM files. Without `ca`, Node's own list of authorities must vouch for the store. */
export interface StoreTls {
  readonly ca?: string | undefined
  readonly cert?: string | undefined
  readonly key?: string | undefined
}

/** Returns undefined for a connection without TLS. Each file implies `tls`. Throws BAD_ARGUMENT, also for a missing file. */
export async function storeTlsOf(parameters: URLSearchParams): Promise<StoreTls | undefined> {
  if (!TLS_PARAMETERS.some((name) => parameters.has(name))) return undefined
  if (!['', 'true', '1'].includes(parameters.get('tls') ?? ''))
    throw new NetError('BAD_ARGUMENT', "`tls` in the authority's URL takes no value.", 'Write ?tls, or leave it out.')
  if (parameters.has('cert') !== parameters.has('key'))
    throw new NetError('BAD_ARGUMENT', "The authority's URL has only one of `cert` and `key`.", 'Give both files.')
  const file = (name: string) => parameters.get(name) ?? undefined
  const tls = { ca: file('ca'), cert: file('cert'), key: file('key') }
  await readStoreTls(tls)
  return tls
}

/** Returns options for `tls.connect`. Callers read the files again and again, so that renewed ones need no restart. */
export async function readStoreTls(tls: StoreTls): Promise<{ ca?: string; cert?: string; key?: string }> {
  const texts: { ca?: string; cert?: string; key?: string } = {}
  for (const name of ['ca', 'cert', 'key'] as const) {
    const path = tls[name]
    if (path === undefined) continue
    texts[name] = await readFile(withHome(path), 'utf8').catch((error: NodeJS.ErrnoException) => {
      // The path stays out of the message: it may be the key itself, pasted by mistake.
      const problem = `Cannot read the authority's \`${name}\` file (${error.code}).`
      throw new NetError('BAD_ARGUMENT', problem, 'Give the path of a PEM file that this user may read.')
    })
  }
  return texts
}
