// @ts-check
/** What the tables of the cluster's tab contain. */
import { shares } from './draw-ring.js'
import { milliseconds, time } from './parts.js'

/** @typedef {import('../src/operations/dashboard/dashboard-state.ts').DashboardState} DashboardState */
/** @typedef {{ text: string, style?: string, href?: string, colour?: string }} Cell */
/** @typedef {{ heads: string[], rows: Cell[][] }} Table */

/**
 * A short name for a membership. Its generation is a time in seconds, whose last digits are enough to tell two apart.
 * @param {{ generation: number, number: number }} view
 */
export function viewName({ generation, number }) {
  return `${generation % 100_000}.${number}`
}

/** @param {number | undefined | null} ms */
function ago(ms) {
  return ms === undefined || ms === null ? '' : `${milliseconds(ms)} ago`
}

/**
 * The address of a shard's own dashboard, from its WebSocket URL. If that ends in `/tickmesh`, what stands before it is the
 * path of a proxy. Shards that are attached to an app have their dashboards below that URL, as this page then is.
 * @param {string} url
 */
function dashboardOf(url) {
  const [, secure, host, path = ''] = /^ws(s?):\/\/([^/?]+)([^?]*)/.exec(url) ?? []
  if (host === undefined) return undefined
  if (location.pathname.endsWith('/tickmesh/dashboard')) return `http${secure}://${host}${path}/dashboard`
  return `http${secure}://${host}${path.endsWith('/tickmesh') ? path.slice(0, -'/tickmesh'.length) : ''}/dashboard`
}

/**
 * @param {DashboardState} state
 * @param {(life: string) => string} colour
 * @returns {Table}
 */
export function memberRows({ cluster, ring, rooms }, colour) {
  const heads = [
    'shard',
    'shard id',
    'zone',
    'weight',
    'coordinates',
    'gossip',
    'incarnation',
    'voter',
    'failure evidence',
    'last reply',
    'rooms',
    'players',
    'clock',
    'version',
    'code',
    'WebSocket URL',
  ]
  const { view, members } = cluster.views
  const share = shares(ring)
  const rows = members.map(({ member, evidence, roundTripAgeMs }) => {
    const { name, life, zone, weight, url, draining } = member
    const seen = cluster.gossip.members.find((other) => other.name === name)
    const own = rooms.filter(({ owner }) => owner === life)
    const clock = cluster.clock.peers.find((peer) => peer.life === life)
    const marks = `${life === cluster.life ? ' (this)' : ''}${life === cluster.singleton ? ' ★' : ''}${draining ? ' draining' : ''}`
    const link = dashboardOf(url)
    return [
      { text: name + marks, colour: colour(life) },
      { text: life.slice(0, 8), style: 'dim' },
      { text: zone },
      { text: String(weight) },
      { text: `${((share.get(life) ?? 0) * 100).toFixed(1)} %` },
      { text: seen?.state ?? 'unknown', style: seen?.state === 'alive' ? 'good' : 'bad' },
      { text: String(seen?.incarnation ?? ''), style: 'dim' },
      { text: view?.voters.includes(life) === true ? 'yes' : '' },
      { text: evidence ?? 'none', style: evidence === undefined || evidence === null ? 'dim' : 'bad' },
      { text: life === cluster.life ? '' : ago(roundTripAgeMs) },
      { text: String(own.length) },
      { text: String(own.reduce((sum, { players }) => sum + players, 0)) },
      { text: clock === undefined ? '' : `${clock.offsetMs.toFixed(2)} ± ${(clock.errorMs ?? 0).toFixed(2)} ms` },
      { text: seen?.tags.buildName ?? seen?.tags.schema ?? '' },
      { text: seen?.tags.code ?? '' },
      link === undefined ? { text: url } : { text: url, href: link },
    ]
  })
  const strangers = cluster.gossip.members.filter(({ name }) => !members.some(({ member }) => member.name === name))
  for (const { name, state, incarnation, address, tags } of strangers) {
    const role =
      tags.role === 'tickmesh' ? 'not a member' : tags.role === undefined ? 'not a shard' : `role ${tags.role}`
    const cells = [
      name,
      tags.life?.slice(0, 8) ?? '',
      '',
      '',
      '',
      state,
      String(incarnation),
      '',
      role,
      '',
      '',
      '',
      '',
      tags.buildName ?? tags.schema ?? '',
      tags.code ?? '',
      address,
    ]
    rows.push(cells.map((text) => ({ text, style: 'dim' })))
  }
  return { heads, rows }
}

/** @param {DashboardState} state @returns {Table} */
export function versionRows({ cluster }) {
  const rows = (cluster.versions ?? []).map(({ name, schema, shards, rooms, players, isOutdated }) => [
    { text: name },
    { text: schema, style: 'dim' },
    isOutdated ? { text: 'outdated', style: 'warn' } : { text: 'takes new rooms', style: 'good' },
    { text: shards.join(', ') },
    { text: String(rooms) },
    { text: String(players) },
  ])
  return { heads: ['version', 'schema', 'state', 'shards', 'rooms', 'players'], rows }
}

/** @param {DashboardState} state */
function namesOf({ cluster }) {
  const names = new Map((cluster.views.view?.members ?? []).map(({ life, name }) => [life, name]))
  return (/** @type {string} */ life) => names.get(life) ?? life.slice(0, 8)
}

/** @type {Record<string, string>} */
const ROOM_STYLES = { open: 'good', recovering: 'warn', lost: 'bad' }

/** @param {DashboardState} state @returns {Table} */
export function roomRows(state) {
  const nameOf = namesOf(state)
  const rows = state.rooms.map(({ id, owner, state: is, players, maxPlayers, holders }) => [
    { text: id },
    { text: nameOf(owner) },
    holders.length > 0 ? { text: holders.map(nameOf).join(', ') } : { text: 'none', style: 'warn' },
    { text: is, style: ROOM_STYLES[is] ?? 'dim' },
    { text: `${players} / ${maxPlayers}` },
  ])
  return { heads: ['room', 'owner', 'standby', 'state', 'players'], rows }
}

/** What the page shows for each step of a move. @type {Record<string, string>} */
const MOVE_STEPS = {
  holding: 'copying',
  naming: 'assigning',
  gathering: 'players connect there',
  halted: 'handing over',
  opened: 'runs there, no standby yet',
}
/** What the page shows for a standby without a complete copy. @type {Record<string, string>} */
const COPY_STATES = { joining: 'copying', leaving: 'deleting its copy' }

/** Rooms of this shard with their standbys, then rooms for which this shard is a standby. @param {DashboardState} state @returns {Table} */
export function standbyRows(state) {
  const nameOf = namesOf(state)
  const { standby, moves } = state.cluster
  const leaving = new Map(
    moves.moving.map(({ room, to, step }) => [room, `to ${nameOf(to)}: ${MOVE_STEPS[step] ?? step}`]),
  )
  const own = standby.rooms.flatMap(({ id, tick, heldTick, holders }) => {
    const behind =
      heldTick === null || heldTick === undefined || !Number.isFinite(heldTick) ? '' : String(tick - heldTick)
    const first = { text: id }
    const rest = [{ text: leaving.get(id) ?? '', style: 'warn' }]
    if (holders.length === 0)
      return [
        [
          first,
          { text: 'this' },
          { text: 'none: lost if this shard dies', style: 'bad' },
          { text: '' },
          { text: '' },
          ...rest,
        ],
      ]
    return holders.map(({ life, state: is, lagMs }) => [
      first,
      { text: 'this' },
      {
        text: `${nameOf(life)}${is === 'holding' ? '' : `, ${COPY_STATES[is] ?? is}`}`,
        style: is === 'holding' ? '' : 'warn',
      },
      { text: milliseconds(lagMs), style: lagMs > 100 ? 'bad' : lagMs > 20 ? 'warn' : 'good' },
      { text: behind },
      ...rest,
    ])
  })
  const copies = standby.held.map(({ id, owner, tick }) => [
    { text: id, style: 'dim' },
    { text: nameOf(owner), style: 'dim' },
    { text: 'this', style: 'dim' },
    { text: '' },
    { text: `tick ${tick}`, style: 'dim' },
    { text: '' },
  ])
  return {
    heads: ['room', 'owner', 'standby', 'lag', 'uncommitted ticks', 'migration'],
    rows: [...own, ...copies],
  }
}

/** @type {Record<string, string>} */
const JOURNEY_STYLES = { move: 'good', failover: 'warn', lost: 'bad' }

/** @param {DashboardState} state @returns {Table} */
export function journeyRows({ journeys }) {
  const rows = [...journeys]
    .reverse()
    .map(({ atMs, room, kind, from, to }) => [
      { text: time(atMs), style: 'dim' },
      { text: kind, style: JOURNEY_STYLES[kind] ?? '' },
      { text: room },
      { text: from },
      { text: to },
    ])
  return { heads: ['time', 'kind', 'room', 'from', 'to'], rows }
}

/** @param {DashboardState} state @returns {Table} */
export function viewRows({ views }) {
  const rows = [...views]
    .reverse()
    .map(({ atMs, generation, number, members, came, went }) => [
      { text: time(atMs), style: 'dim' },
      { text: viewName({ generation, number }) },
      { text: String(members.length) },
      { text: came.map((name) => `+ ${name}`).join(', '), style: 'good names' },
      { text: went.map((name) => `- ${name}`).join(', '), style: 'bad names' },
    ])
  return { heads: ['time', 'membership', 'members', 'joined', 'left'], rows }
}

/** @param {DashboardState} state @returns {Table} */
export function clockRows({ cluster }) {
  const { stratum, offsetMs, errorMs, steps, peers } = cluster.clock
  const names = new Map((cluster.views.view?.members ?? []).map(({ life, name }) => [life, name]))
  const own = [
    { text: `this, stratum ${stratum}` },
    { text: `${offsetMs.toFixed(3)} ms` },
    { text: milliseconds(errorMs) },
    { text: `${steps} steps`, style: 'dim' },
  ]
  const rows = peers.map(({ life, offsetMs: offset, errorMs: error }) => [
    { text: names.get(life) ?? life },
    { text: `${offset.toFixed(3)} ms` },
    { text: milliseconds(error) },
    { text: '' },
  ])
  return { heads: ['clock', 'offset', 'maximum error', ''], rows: [own, ...rows] }
}

/** @param {DashboardState} state @returns {Table} */
export function eventRows({ events }) {
  const rows = [...events].reverse().map(({ atMs, level, event, message, times }) => [
    { text: time(atMs), style: 'dim' },
    {
      text: times > 1 ? `${event} × ${times}` : event,
      style: level === 'error' ? 'bad' : level === 'warn' ? 'warn' : '',
    },
    { text: message },
  ])
  return { heads: ['time', 'event', 'message'], rows }
}
