/**
 * Delays IP packets between two network namespaces, also on kernels without netem. `socat` wraps each packet of a TUN
 * device in a datagram, which the UDP relay holds back. Both run in a third namespace, that of this process.
 */
import { execFileSync, spawn, spawnSync } from 'node:child_process'
import { existsSync, writeFileSync } from 'node:fs'
import { setTimeout as wait } from 'node:timers/promises'
import { answerParent, setupFromParent } from '../../../bench/src/parent.ts'
import { startUdpRelay } from '../../../bench/src/relay/udp-relay.ts'

export type Wire = typeof functions
/** The id of a process in each network namespace. The keys are also the names of their network devices. */
export type Ends = Readonly<Record<'server' | 'players', number>>

const LOCAL = '127.0.0.1'
const SERVER_PORT = 7000
const DISABLE_IPV6 = '/proc/sys/net/ipv6/conf/default/disable_ipv6'
const POLL_MS = 100

async function connect(pids: Ends): Promise<void> {
  // A router solicitation would reach the other device while it is down, and socat would exit.
  if (existsSync(DISABLE_IPV6)) writeFileSync(DISABLE_IPV6, '1')
  execFileSync('ip', ['link', 'set', 'lo', 'up'])
  const way = { delayMs: setupFromParent<{ rttMs: number }>().rttMs / 2 }
  const relay = await startUdpRelay({ listenPort: 0, toHost: LOCAL, toPort: SERVER_PORT, out: way, in: way })
  await addDevice('server', pids.server, `UDP4-LISTEN:${SERVER_PORT}`)
  await addDevice('players', pids.players, `UDP4:${LOCAL}:${relay.port}`)
}

async function addDevice(name: string, pid: number, udp: string): Promise<void> {
  const command = ['socat', `TUN,tun-name=${name},iff-no-pi,iff-up`, udp]
  const socat = spawn('setpriv', ['--pdeathsig', 'KILL', ...command], { stdio: 'ignore' })
  // Once the device is up, socat has finished configuring it.
  while (spawnSync('ip', ['link', 'show', 'dev', name, 'up']).stdout.length === 0) {
    if (socat.exitCode !== null) throw new Error(`socat could not create the TUN device "${name}".`)
    await wait(POLL_MS)
  }
  execFileSync('ip', ['link', 'set', name, 'netns', String(pid)])
}

const functions = answerParent({ connect })
