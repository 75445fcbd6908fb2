/** Reads the token for a store from a file. */
import { readFile } from 'node:fs/promises'
import { NetError } from '@tickmesh/shared'
import { bare, utf8Text, withHome } from '../../../env/normalize-setting.ts'

/** Callers read the file for each request, because Kubernetes and Vault replace it while the shard runs. */
export async function readTokenFile(
  path: string,
  remedy = 'Give the path of a file that this user may read.',
): Promise<string> {
  const bytes = await readFile(withHome(path)).catch((error: NodeJS.ErrnoException) => {
    // The path stays out of the message: it may be the token itself, pasted by mistake.
    throw new NetError('BAD_ARGUMENT', `Cannot read the authority's token file (${error.code}).`, remedy)
  })
  return bare(utf8Text(bytes, "The authority's token file"))
}
