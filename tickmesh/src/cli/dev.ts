/** `tickmesh dev`: plays the game of this folder while you write it. */

import { stopOnSignals } from '@tickmesh/server'
import { isSlowDevice, SLOW_FRAME_MS } from '@tickmesh/shared/internal'
import { renderUnicodeCompact } from 'uqr'
import { createServer, type Plugin, type ViteDevServer } from 'vite'
import { labelParts } from '../commands/bench/report-page/network-condition-labels.ts'
import { FLAG, readArguments, readPort, TEXT } from '../commands/command-line.ts'
import { ownClient, requireViteClient } from '../project/own-client.ts'
import { ProjectError } from '../project/project-error.ts'
import { startSharing } from '../share/share-by-tunnel.ts'
import { sharedGame } from '../share/shared-dev-game.ts'
import { DEV_COMMAND, type DevCommand } from '../vite/dev-game.ts'
import { badNetworkPlugin, type DevNetwork } from '../vite/network-conditioner.ts'
import { otherMachinesPlugin } from '../vite/other-machines.ts'
import { devGameOf, tickmesh } from '../vite/plugin.ts'
import { inProject } from '../vite/project-folder.ts'
import { SharedPageBuilder } from '../vite/shared-page-builder.ts'
import { slowDevicePlugin } from '../vite/slow-device.ts'
import { readCrash } from './dev-crash.ts'
import { listenForKeys } from './dev-keys.ts'
import { stopWithNpm } from './stop-with-npm.ts'

const CLOSE_MS = 2_000

/** Phones can play, too, unless the project's configuration names a host. */
const listenOnAllAddresses: Plugin = {
  name: 'tickmesh:listen-on-all-addresses',
  config: ({ server }) => ({ server: { host: server?.host ?? true } }),
}

const withoutViteClient: Plugin = {
  name: 'tickmesh:without-vite-client',
  config: () => ({
    optimizeDeps: { noDiscovery: true },
    // Otherwise Vite does not watch `dist`, which may be the client's folder.
    build: { emptyOutDir: false },
    // Another dev server's proxy names this port.
    server: { strictPort: true },
  }),
}

export async function run(args: readonly string[]): Promise<number> {
  const { values } = readArguments(args, {
    port: TEXT,
    host: TEXT,
    rtt: TEXT,
    jitter: TEXT,
    loss: TEXT,
    network: TEXT,
    device: TEXT,
    record: TEXT,
    share: FLAG,
    'no-keep-matches': FLAG,
    crash: TEXT,
    seat: TEXT,
  })
  if (values.crash !== undefined && values.share)
    throw new ProjectError("A crash file has players' data, so --crash cannot be used with --share.")
  if (values.share) requireViteClient('"dev --share"', 'Build the game, and run: npx tickmesh start --share')
  if (values.device !== undefined) requireViteClient('--device', "Use your browser's CPU throttling.")
  const hasOwnClient = ownClient() !== undefined
  const crash = await readCrash(values.crash, values.seat)
  const { port, host = crash && 'localhost' } = values
  // The game's server reads its settings from the variables.
  if (values.record !== undefined) process.env.TICKMESH_RECORD = values.record
  if (values['no-keep-matches']) process.env.TICKMESH_KEEP_MATCHES = 'false'
  const network = readNetwork(values)
  const isSlow = isSlowDevice(values.device)
  const simulated = [network && badNetworkPlugin(network), isSlow && slowDevicePlugin]
  const share = values.share ? await startSharing() : undefined
  const page = new SharedPageBuilder()
  const vite: ViteDevServer = await createServer({
    ...inProject('.', 'dev', [
      tickmesh(),
      listenOnAllAddresses,
      hasOwnClient && withoutViteClient,
      simulated,
      otherMachinesPlugin(page),
      commandPlugin(crash, () => vite),
    ]),
    clearScreen: false,
    server: {
      ...(host === undefined ? {} : { host }),
      ...(port === undefined ? {} : { port: readPort(port, '--port'), strictPort: true }),
    },
  })
  await vite.listen().catch((error: Error) => {
    const isTaken = error.message.includes('already in use')
    const remedy = hasOwnClient ? 'Choose another one with --port.' : 'Choose another one, or none.'
    const taken = port ?? vite.config.server.port
    throw isTaken ? new ProjectError(`Port ${taken} is taken by another program. ${remedy}`) : error
  })
  console.log(addresses(vite.resolvedUrls ?? { local: [], network: [] }))
  if (hasOwnClient)
    console.log('  If your client has its own dev server, open that, and let it proxy /tickmesh to here.\n')
  const [phone] = vite.resolvedUrls?.network ?? []
  if (phone !== undefined && process.stdout.isTTY) console.log(renderUnicodeCompact(phone))
  if (network !== undefined) console.log(networkText(network))
  if (isSlow) console.log(`  Slow device: each display frame takes ${SLOW_FRAME_MS} ms longer.\n`)
  stopOnSignals({ drain: () => vite.close() }, { timeoutMs: CLOSE_MS })
  stopWithNpm()
  // The game's own timers and promises run in this process.
  process.on('uncaughtException', (error) => devGameOf(vite)?.uncaught(error))
  share?.(sharedGame(vite, page))
  return await new Promise<never>(() => {})
}

/** A plugin of its own, because the project's configuration may have the plugin of Tickmesh already. */
function commandPlugin(crash: DevCommand['crash'], vite: () => ViteDevServer): Plugin<DevCommand> {
  const actions = new Map<string, () => unknown>([
    ['r', () => devGameOf(vite())?.startAfresh()],
    ['c', () => devGameOf(vite())?.playCrash()],
  ])
  let isListening = false
  const needsKeys = (): void => {
    if (!isListening) listenForKeys(actions)
    isListening = true
  }
  return { name: DEV_COMMAND, api: { crash, needsKeys } }
}

/** Returns undefined if no option asks for a bad network. */
export function readNetwork({
  rtt,
  jitter,
  loss,
  network: profile,
}: Readonly<Record<string, unknown>>): DevNetwork | undefined {
  const network = {
    rttMs: readAmount(rtt, '--rtt', 2_000, 'ms'),
    jitterMs: readAmount(jitter, '--jitter', 1_000, 'ms'),
    lossPct: readAmount(loss, '--loss', 50, '%'),
  }
  if (profile !== undefined) return { ...network, profile: String(profile) }
  return Object.values(network).some((value) => value > 0) ? network : undefined
}

/** The unit may follow the number, as in `150ms`. */
function readAmount(given: unknown, option: string, max: number, unit: string): number {
  if (given === undefined) return 0
  const value = Number(new RegExp(`^(\\d*\\.?\\d+) ?(?:${unit})?$`).exec(String(given))?.[1])
  if (value <= max) return value
  throw new ProjectError(`${option} is "${given}", but must be a number from 0 to ${max}, in ${unit}.`)
}

function networkText(network: DevNetwork): string {
  const { rttMs, jitterMs, lossPct } = network
  const values = `${rttMs} ms round trip; each way up to ${jitterMs} ms jitter and ${lossPct} % loss`
  const lines = [`  Bad network: ${labelParts(network, values).join(', ')}.`]
  if (lossPct > 0) lines.push('  Over a WebSocket, a lost packet comes 200 ms late. Over WebRTC, it is gone.')
  return [...lines, '  It slows all players of the game, but not bots or file downloads.', ''].join('\n')
}

interface Addresses {
  readonly local: readonly string[]
  readonly network: readonly string[]
}

/** What `tickmesh dev` prints when the game can be played. */
export function addresses({ local, network }: Addresses): string {
  const [phone] = network
  const lines = ['', `  Play on this machine:  ${local[0] ?? phone}`]
  if (phone !== undefined) {
    lines.push(`  On a phone, same wifi: ${phone}`, '', '  To keep others out: tickmesh dev --host localhost')
  }
  return [...lines, ''].join('\n')
}
