/**
 * Loads uWebSockets.js for a bench. Where its native code does not fit, the installed package silently uses a slow
 * substitute in JavaScript, and Tickmesh uses `ws`. A bench would then measure something else than it says.
 */
import type * as Uws from 'uWebSockets.js'

/** Throws unless the module is the native one. */
export async function loadNativeUws(): Promise<Omit<typeof Uws, 'default'>> {
  const { platform, arch, version } = process
  const refusal = `uWebSockets.js has no native code for Node ${version} on ${platform} ${arch}. Run \`npm run bench -- figures --only libraries\`, or measure on ws.`
  const { default: uws } = await import('uWebSockets.js').catch((cause: unknown) => {
    throw new Error(refusal, { cause })
  })
  if (!String(uws.App).includes('[native code]')) throw new Error(refusal)
  return uws
}

/** Resolves with the free port that the app has got. */
export function listenOnLoopback(uws: Omit<typeof Uws, 'default'>, app: Uws.TemplatedApp): Promise<number> {
  return new Promise((resolve, reject) => {
    app.listen('127.0.0.1', 0, (listening) => {
      if (listening) resolve(uws.us_socket_local_port(listening))
      else reject(new Error('uWebSockets.js cannot listen on 127.0.0.1. Check that this machine allows it.'))
    })
  })
}
