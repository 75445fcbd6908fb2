/** The TLS parameters that the URLs of all stores share: `tls`, `ca=FILE`, `cert=FILE` and `key=FILE`. */
import { X509Certificate } from 'node:crypto'
import { readFile } from 'node:fs/promises'
import { NetError } from '@tickmesh/shared'
import { withHome } from '../env/normalize-setting.ts'
import { checkTlsPair } from '../transport/tls-files.ts'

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

type Texts = { ca?: string; cert?: string; key?: string }

/** Files that stay unusable for longer are no renewal in progress, so their error must reach the operator. */
const RENEWAL_MS = 60_000
const lastUsable = new WeakMap<StoreTls, { readonly texts: Texts; unusableSinceMs?: number }>()

/**
 * Returns options for `tls.connect`. Callers read the files again and again, so that renewed ones need no restart. While
 * the files are half-written, this returns their previous contents.
 */
export async function readStoreTls(tls: StoreTls, nowMs = performance.now()): Promise<Texts> {
  const last = lastUsable.get(tls)
  const reading = readTexts(tls)
  try {
    const texts = await reading
    const { ca, cert, key = '' } = texts
    if (ca !== undefined && ca !== last?.texts.ca) new X509Certificate(ca)
    if (cert !== undefined && (cert !== last?.texts.cert || key !== last.texts.key)) checkTlsPair({ cert, key })
    lastUsable.set(tls, { texts })
    return texts
  } catch {
    if (last === undefined) return reading
    last.unusableSinceMs ??= nowMs
    return nowMs - last.unusableSinceMs < RENEWAL_MS ? last.texts : reading
  }
}

async function readTexts(tls: StoreTls): Promise<Texts> {
  const texts: Texts = {}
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
