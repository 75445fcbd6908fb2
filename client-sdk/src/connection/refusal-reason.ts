/** Names the reason if a server refused a client. Browsers say only that connecting failed. */
import { NetError } from '@tickmesh/shared'
import { isErrorCode } from '@tickmesh/shared/internal'
import { withDefaultPath } from './default-path.ts'
import { dial } from './dial.ts'

const ANSWER_MS = 2_000

/**
 * Calls `connect` with a function that opens links. If that fails, asks the server that was dialled last for the
 * reason: another server may have sent the client to it.
 */
export async function withRefusalReason<Result>(connect: (open: typeof dial) => Promise<Result>): Promise<Result> {
  let last = ''
  try {
    return await connect((url, options) => {
      last = url
      return dial(url, options)
    })
  } catch (error) {
    throw await explainRefusal(error, last)
  }
}

/** Returns `error`, or what the server says instead, such as ORIGIN_REFUSED with the origin and the server's option. */
export async function explainRefusal(error: unknown, url: string): Promise<unknown> {
  if (!(error instanceof NetError) || error.code !== 'CONNECT_FAILED') return error
  try {
    const [server] = withDefaultPath(url).replace('ws', 'http').split('?')
    // A page's request to its own server has an `Origin` header only if it is a POST.
    const signal = AbortSignal.timeout(ANSWER_MS)
    const response = await fetch(`${server}/origin?tickmesh`, { method: 'POST', credentials: 'omit', signal })
    const { code, message } = (await response.json()) as { code?: unknown; message?: unknown }
    if (typeof code === 'string' && isErrorCode(code)) return new NetError(code, String(message), '')
  } catch {
    // The server cannot be reached, or does not know the question.
  }
  return error
}
