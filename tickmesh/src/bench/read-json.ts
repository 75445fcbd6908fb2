import { readFile } from 'node:fs/promises'
import { NetError } from '@tickmesh/shared'

/** Parses a JSON file. If the file is the whole output of a bench, parses its last line. */
export async function readJson(file: string): Promise<unknown> {
  const text = await readFile(file, 'utf8')
  for (const candidate of [text, text.trimEnd().split('\n').at(-1) ?? '']) {
    try {
      return JSON.parse(candidate)
    } catch {
      // The file as a whole is not JSON. The loop tries its last line next.
    }
  }
  throw new NetError(
    'MALFORMED',
    `${file} is not JSON, and neither is its last line.`,
    'Pass a file that a bench wrote with --json or --out.',
  )
}
