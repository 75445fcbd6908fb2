/** Serves a game's unchanged page as `tickmesh dev` does, with one more script, which makes its `join` play a recording. */
import { randomUUID } from 'node:crypto'
import { resolve } from 'node:path'
import { type Connect, createServer, type Plugin, type ViteDevServer } from 'vite'
import { requireViteClient } from '../../project/own-client.ts'
import { ProjectError } from '../../project/project-error.ts'
import { sendText } from '../../static-page/send-file.ts'
import { otherMachinesPlugin } from '../../vite/other-machines.ts'
import { tickmesh } from '../../vite/plugin.ts'
import { preludeScript } from '../../vite/prelude-script.ts'
import { inProject } from '../../vite/project-folder.ts'
import { SharedPageBuilder } from '../../vite/shared-page-builder.ts'

export interface ShowRecordingOptions {
  /** The folder of the game. */
  readonly folder: string
  readonly bytes: Uint8Array
  readonly seat: number | undefined
  /** Undefined: only this machine gets the page. */
  readonly host: string | undefined
  /** Undefined: the first free port from 5180 on. */
  readonly port: number | undefined
}

const FIRST_PORT = 5180
const THIS_MACHINE = /^(localhost|127\.0\.0\.1|\[::1\])(:\d+)?$/

export async function showRecording(showing: ShowRecordingOptions): Promise<ViteDevServer> {
  const { host = 'localhost', port } = showing
  const root = resolve(showing.folder)
  requireViteClient('Showing a recording', 'To only check it, add --check.', root)
  // Only the client for development lets a recording answer `join`.
  process.env.NODE_ENV = 'development'
  // A page that is still open from an earlier command must not get this recording.
  const path = `/@tickmesh/recording-${randomUUID()}`
  const options = JSON.stringify({ allowTruncated: true, seat: showing.seat })
  const prelude = `import { replayOnJoin } from 'tickmesh/replay'\nreplayOnJoin('${path}', ${options})\n`
  const forOthers = otherMachinesPlugin(new SharedPageBuilder(prelude))
  const vite = await createServer({
    ...inProject(root, 'dev', [tickmesh(), recordingAt(path, showing), preludeScript(prelude), forOthers]),
    // `tickmesh dev` may run beside this, and bundles other entries.
    cacheDir: resolve(root, 'node_modules/.vite/replay'),
    clearScreen: false,
    server: { host, port: port ?? FIRST_PORT, strictPort: port !== undefined, cors: false, open: false },
  })
  return await vite.listen().catch(async (error: NodeJS.ErrnoException) => {
    await vite.close()
    if (error.message.includes('already in use'))
      throw new ProjectError(`Port ${port} is taken by another program. Choose another one, or none.`)
    throw new ProjectError(`The client cannot be served at "${host}" (${error.message}). Check --host and --port.`)
  })
}

function recordingAt(path: string, { bytes, host }: ShowRecordingOptions): Plugin {
  const sendRecording: Connect.NextHandleFunction = ({ url, headers }, response, next) => {
    if (url !== path) return next()
    // A project's `allowedHosts` could let in another site that points its own name at this machine.
    if (host === undefined && !THIS_MACHINE.test(String(headers.host ?? headers[':authority'])))
      return sendText(response, 403, 'Only this machine gets the recording. To change that, pass --host.\n')
    response.setHeader('Content-Type', 'application/octet-stream')
    response.setHeader('Cache-Control', 'no-store')
    response.setHeader('Cross-Origin-Resource-Policy', 'same-origin')
    response.end(bytes)
  }
  return {
    name: 'tickmesh:replay',
    // Before the plugins that answer for missing files, and for other machines.
    enforce: 'pre',
    config({ optimizeDeps }) {
      // Vite would find the entry only when the page runs, and then reload the page.
      const isBundled = import.meta.url.includes('/node_modules/') && !optimizeDeps?.exclude?.includes('tickmesh')
      return isBundled ? { optimizeDeps: { include: ['tickmesh/replay'] } } : undefined
    },
    configureServer: { order: 'pre', handler: (vite) => void vite.middlewares.use(sendRecording) },
  }
}
