/** Has Prometheus's own tool check the metrics of servers, and the alerts in deploy/. */
import { spawnSync } from 'node:child_process'
import { mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { fileURLToPath } from 'node:url'
import { describe, expect, it } from 'vitest'
import { findServer, serverEnvironment } from '../../../scripts/install/servers.mjs'
import { type ServeOptions, serve } from '../../src/index.ts'
import { walkerRules, walkers } from '../test-game.ts'

const promtool = findServer('promtool')
const alerts = fileURLToPath(new URL('../../../deploy/prometheus-alerts.yaml', import.meta.url))

/** Returns what promtool complains about; an empty text if all is well. */
function complaint(args: readonly string[], input = ''): string {
  const { status, stdout, stderr } = spawnSync(promtool ?? '', args, {
    input,
    encoding: 'utf8',
    // With Go's usual settings, promtool spends much of its time on collecting garbage.
    env: { ...serverEnvironment(), GOGC: '400', GOMAXPROCS: '1' },
  })
  return status === 0 ? stderr : `exit ${status}\n${stdout}${stderr}`
}

/** A healthy shard, each value 1 min after the one before, in the notation of promtool. */
const HEALTHY = {
  up: '1x30',
  process_start_time_seconds: '5x30',
  tickmesh_ready: '1x30',
  tickmesh_memory_full: '0x27 1 0x1',
  tickmesh_memory_used_bytes: '440x30',
  tickmesh_memory_limit_bytes: '512x30',
  tickmesh_rooms_waiting: '0x30',
  'tickmesh_disk_free_bytes{use="journals"}': '200x30',
  'tickmesh_disk_size_bytes{use="journals"}': '500x30',
  tickmesh_rooms_held: '0x10 2x2 0x16',
  tickmesh_room_failures_total: '0x10 6x19',
  tickmesh_database_away_seconds: '0x30',
  'tickmesh_effects_oldest_seconds{place="outbox"}': '0x20 30+60x4 0x4',
  tickmesh_effects_parked: '0x30',
  tickmesh_certificate_left_seconds: '2600000-60x30',
  'tickmesh_log_lines_total{level="error"}': '0x30',
  'tickmesh_log_lines_total{level="info"}': '0+5x30',
  'tickmesh_rooms_overload{level="0"}': '9x30',
  'tickmesh_rooms_overload{level="3"}': '0x30',
  'tickmesh_tick_lateness_seconds_bucket{le="0.008192"}': '0+3000x30',
  'tickmesh_tick_lateness_seconds_bucket{le="0.032768"}': '0+3000x30',
  'tickmesh_tick_lateness_seconds_bucket{le="+Inf"}': '0+3000x30',
  tickmesh_ticks_skipped_total: '0x30',
  tickmesh_stalls_total: '0x20 1x9',
  tickmesh_empty_ticks_skipped_total: '0x28 4000x1',
  tickmesh_frames_sent_total: '0+60000x30',
  tickmesh_frames_skipped_total: '0+100x30',
  'tickmesh_handshakes_refused_total{reason="perAddress"}': '0x30',
  'tickmesh_handshakes_refused_total{reason="rate"}': '0x30',
  'tickmesh_handshakes_refused_total{reason="full"}': '0x30',
  'tickmesh_peers_dropped_total{code="TOO_FAST"}': '0x30',
  'tickmesh_peers_dropped_total{code="MALFORMED"}': '0x30',
  'tickmesh_peers_dropped_total{code="SCHEMA_MISMATCH"}': '0+50x30',
  'tickmesh_peers_dropped_total{code="TIMED_OUT"}': '0+50x30',
  tickmesh_cluster_lease_seconds: '0.7x30',
  tickmesh_cluster_undecryptable_total: '0x30',
  tickmesh_cluster_members: '3x30',
  tickmesh_cluster_zones: '3x30',
  tickmesh_cluster_zones_critical: '0x30',
  tickmesh_cluster_authority_can_vote: '1x27 0 1x1',
  tickmesh_cluster_rooms_unsafe: '0x30',
  tickmesh_cluster_standby_lag_seconds: '0.1x30',
  tickmesh_cluster_unsaved_seconds: '0x30',
  tickmesh_release_failing: '0x30',
  tickmesh_rooms_unsaved: '0x30',
  tickmesh_cluster_rooms_unsaved: '0x30',
}

/** For each alert, what differs from a healthy shard. */
const CAUSES: Readonly<Record<string, Partial<Record<keyof typeof HEALTHY, string>>>> = {
  TickmeshDown: { up: '1x10 0x19' },
  TickmeshRestarts: { process_start_time_seconds: '5x20 1300+60x9' },
  TickmeshNotReady: { tickmesh_ready: '1x10 0x19' },
  TickmeshErrors: { 'tickmesh_log_lines_total{level="error"}': '0x28 1x1' },
  TickmeshRoomsHeld: { tickmesh_rooms_held: '0x28 1x1' },
  TickmeshReleaseFailing: { tickmesh_release_failing: '0x28 1x1' },
  TickmeshRoomsFailing: { tickmesh_room_failures_total: '0x28 1x1' },
  TickmeshMemoryFull: { tickmesh_memory_full: '0x10 1x16 0 1x1' },
  TickmeshMemoryLow: { tickmesh_memory_used_bytes: '440x10 490x19' },
  TickmeshMatchesWaiting: { tickmesh_rooms_waiting: '0x26 3x3' },
  TickmeshDiskLow: { 'tickmesh_disk_free_bytes{use="journals"}': '200-6x30' },
  TickmeshOverloaded: { 'tickmesh_rooms_overload{level="3"}': '0x10 2x19' },
  TickmeshTicksLate: { 'tickmesh_tick_lateness_seconds_bucket{le="0.008192"}': '0+2900x30' },
  TickmeshTicksSkipped: { tickmesh_ticks_skipped_total: '0x28 40x1' },
  TickmeshEmptyRoomsSlow: { tickmesh_empty_ticks_skipped_total: '0+9000x30' },
  TickmeshStalls: { tickmesh_stalls_total: '0+9x30' },
  TickmeshFramesSkipped: { tickmesh_frames_skipped_total: '0+20000x30' },
  TickmeshConnectionsRefused: {
    'tickmesh_handshakes_refused_total{reason="perAddress"}': '0x27 12x2',
    'tickmesh_handshakes_refused_total{reason="rate"}': '0x27 9x2',
    'tickmesh_handshakes_refused_total{reason="full"}': '0x27 3x2',
  },
  TickmeshPlayersDropped: {
    'tickmesh_peers_dropped_total{code="TOO_FAST"}': '0x27 12x2',
    'tickmesh_peers_dropped_total{code="MALFORMED"}': '0x27 12x2',
  },
  TickmeshNoLease: { tickmesh_cluster_lease_seconds: '0.7x10 -5-60x19' },
  TickmeshOtherKey: { tickmesh_cluster_undecryptable_total: '0+2x30' },
  TickmeshShardLost: { tickmesh_cluster_members: '3x10 2x19' },
  TickmeshZoneCritical: { tickmesh_cluster_zones_critical: '0x10 1x19' },
  TickmeshAuthority: { tickmesh_cluster_authority_can_vote: '1x10 0x19' },
  TickmeshRoomsUnsafe: { tickmesh_cluster_rooms_unsafe: '0x10 4x19' },
  TickmeshStandbyBehind: { tickmesh_cluster_standby_lag_seconds: '0.1x10 3x19' },
  TickmeshCertificate: { tickmesh_certificate_left_seconds: '605000-60x30' },
  TickmeshDatabase: { tickmesh_database_away_seconds: '0x10 5+60x19' },
  TickmeshEffectsStuck: { 'tickmesh_effects_oldest_seconds{place="outbox"}': '0x20 30+60x9' },
  TickmeshEffectsParked: { tickmesh_effects_parked: '0x28 1x1' },
  TickmeshDisk: { tickmesh_cluster_unsaved_seconds: '0x10 5+60x19' },
}

/** Names a series as one of a shard's, in the notation of Prometheus. */
function seriesOf(shard: string, name: string): string {
  const [metric, labels = '}'] = name.split('{')
  return `${metric}{job="tickmesh",instance="${shard}"${labels === '}' ? '' : ','}${labels}`
}

/** Checks which alerts fire after half an hour, if shard `a` differs from two healthy ones. */
function test(differs: Readonly<Record<string, string>>, firing: readonly string[], others: object = {}): object {
  const shards = { a: { ...HEALTHY, ...differs }, b: { ...HEALTHY, ...others }, c: { ...HEALTHY, ...others } }
  return {
    interval: '1m',
    input_series: Object.entries(shards).flatMap(([shard, figures]) =>
      Object.entries(figures).map(([name, values]) => ({ series: seriesOf(shard, name), values })),
    ),
    promql_expr_test: [
      {
        expr: 'count by (alertname) (ALERTS{alertstate="firing"})',
        eval_time: '29m',
        exp_samples: firing.map((name) => ({ labels: `{alertname="${name}"}`, value: 1 })),
      },
    ],
  }
}

describe.skipIf(promtool === undefined)('promtool', () => {
  it.each<[string, ServeOptions]>([
    ['server', {}],
    ['shard', { cluster: { cluster: 'metrics', port: 0, found: 'alone', keys: [] } }],
  ])('accepts the metrics of a %s', async (_kind, options) => {
    const server = await serve(walkers, walkerRules, { host: '127.0.0.1', log: () => {}, ...options })
    const metrics = await (await fetch(`http://127.0.0.1:${server.port}/metrics`)).text()
    await server.close()
    expect(metrics).toContain('tickmesh_ready')
    expect(complaint(['check', 'metrics'], metrics)).toBe('')
  })

  it('finds that each alert tells of its cause, and that a healthy cluster has none', () => {
    const named = [...readFileSync(alerts, 'utf8').matchAll(/- alert: (\w+)/g)].map(([, name]) => name)
    expect(named.toSorted()).toEqual([...Object.keys(CAUSES), 'TickmeshClusterSplit'].toSorted())
    const fewer = { tickmesh_cluster_members: '2x30' }
    const oneMachine = { tickmesh_cluster_zones: '1x30', tickmesh_cluster_zones_critical: '1x30' }
    const tests = [
      test({}, []),
      test(oneMachine, [], oneMachine),
      ...Object.entries(CAUSES).map(([name, differs]) =>
        name === 'TickmeshShardLost' ? test(differs, [name], differs) : test(differs, [name]),
      ),
      test({ tickmesh_cluster_lease_seconds: '0x30' }, ['TickmeshNoLease']),
      test({ tickmesh_cluster_members: '1x30' }, ['TickmeshClusterSplit'], fewer),
    ]
    const dir = mkdtempSync(join(tmpdir(), 'tickmesh-alerts-'))
    const file = join(dir, 'alerts.test.yaml')
    // JSON is YAML, too.
    writeFileSync(file, JSON.stringify({ rule_files: [alerts], evaluation_interval: '1m', tests }))
    expect(complaint(['test', 'rules', file])).toBe('')
    rmSync(dir, { recursive: true })
  })

  it("the autoscaler's query adds up the load of running pods, and has no result without any", ({ onTestFinished }) => {
    const manifest = readFileSync(new URL('../../../deploy/kubernetes/autoscaling-keda.yaml', import.meta.url), 'utf8')
    const [, expr] = /query: (.*)/.exec(manifest) ?? []
    const pod = (namespace: string, name: string, values: string) => ({
      series: `tickmesh_busy_ratio{namespace="${namespace}",pod="${name}"}`,
      values,
    })
    const at = (time: string, ...values: number[]) => ({
      expr,
      eval_time: time,
      exp_samples: values.map((value) => ({ labels: '{}', value })),
    })
    const test = {
      interval: '10s',
      input_series: [
        pod('tickmesh', 'a', '0.5x9 stale'),
        pod('tickmesh', 'b', '0 0 0 1 stale'),
        pod('other', 'a', '1x20'),
      ],
      promql_expr_test: [at('35s', 0.75), at('45s', 0.5), at('105s')],
    }
    const dir = mkdtempSync(join(tmpdir(), 'tickmesh-query-'))
    onTestFinished(() => rmSync(dir, { recursive: true }))
    writeFileSync(join(dir, 'test.yaml'), JSON.stringify({ evaluation_interval: '5s', tests: [test] }))
    expect(complaint(['test', 'rules', join(dir, 'test.yaml')])).toBe('')
  })
})
