/**
 * Hashes a module, all that it imports but Tickmesh, and the values that Vite puts into that code. It reads the files as
 * the author wrote them, and not what a bundler makes of them, so the hash does not depend on folders, line ends, the time
 * or the machine.
 */
import { createHash } from 'node:crypto'
import type { ResolvedConfig } from 'vite'
import type { SharedModule } from './collect-game-modules.ts'

const HASH_DIGITS = 12

export async function sourceHash(
  entry: string,
  read: (id: string) => Promise<SharedModule>,
  { env, define = {} }: Pick<ResolvedConfig, 'env' | 'define'>,
): Promise<string> {
  const texts: string[] = []
  // The loop also visits the modules that it adds.
  const ids = new Set([entry])
  for (const id of ids) {
    const { text, imports } = await read(id)
    texts.push(text)
    for (const imported of imports) ids.add(imported)
  }
  const code = texts.join('\n')
  const values = [...namedIn(code, define), ...(code.includes('import.meta.env') ? namedIn(code, env) : [])]
  const hash = createHash('sha256')
  for (const text of [...texts, ...values]) hash.update(`${text.length} ${text}`)
  return hash.digest('hex').slice(0, HASH_DIGITS)
}

/** The values whose names stand in the code. Others, such as the page's title, must not make a new version. */
function namedIn(code: string, values: Readonly<Record<string, unknown>>): string[] {
  const names = Object.keys(values).filter((name) =>
    new RegExp(`(?<![\\w$])${RegExp.escape(name)}(?![\\w$])`).test(code),
  )
  return names.sort().map((name) => `${name}=${JSON.stringify(values[name])}`)
}
