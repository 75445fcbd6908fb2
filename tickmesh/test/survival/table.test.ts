/** Ties the trials of table-cells.ts to the manual, and their set-ups to its commands and to the shipped files. */
import { readFileSync } from 'node:fs'
import { describe, expect, it } from 'vitest'
import { ADDRESS_SETTINGS, CLUSTER, documentedFlags, ONE_PROCESS, SET_UPS, SHARDS } from './documented-set-ups.ts'
import { SHARED_ROWS, TABLE } from './table-cells.ts'

const read = (path) => readFileSync(new URL(`../../../${path}`, import.meta.url), 'utf8').replaceAll('\r', '')
const withoutComments = (text) => text.replace(/(^|\s)#.*/g, '')

/** The first code block of a page that has this text. */
function blockOf(page, text) {
  const blocks = read(page).split('```')
  return withoutComments(blocks.find((block, at) => at % 2 === 1 && block.includes(text)))
}

/** The names of the flags and variables in a text, apart from addresses. */
function settingsIn(text) {
  const names = [...text.matchAll(/\bTICKMESH_([A-Z_]+)|\s--([a-z][a-z-]*)/g)].map(
    ([, variable, flag]) => flag ?? variable.toLowerCase().replaceAll('_', '-'),
  )
  return [...new Set(names)].filter((name) => !ADDRESS_SETTINGS.includes(name)).sort()
}

function systemdUnit() {
  const unit = read('deploy/tickmesh-shard@.service')
  const envFile = unit.match(/^# {3}TICKMESH_\w+=/gm)
  return `${envFile} ${withoutComments(unit).replace(/ExecStart=.* start/, '')}`
}

const CLUSTER_PAGE = 'docs/operations/cluster.md'
const SOURCES = [
  ['the guide', ONE_PROCESS, () => blockOf('docs/guide/deploying.md', 'npm start')],
  ["the guide's unit", ONE_PROCESS, () => blockOf('docs/guide/deploying.md', 'ExecStart')],
  ['the page about all cores', SHARDS, () => blockOf('docs/operations/all-cores.md', '--shards')],
  ['the page about clusters', CLUSTER, () => blockOf(CLUSTER_PAGE, 'export TICKMESH_')],
  ['its override file', CLUSTER, () => blockOf(CLUSTER_PAGE, 'services:')],
  ['the systemd unit', CLUSTER, systemdUnit],
  [
    'the Kubernetes manifest',
    CLUSTER,
    () => withoutComments(read('deploy/kubernetes/tickmesh.yaml')),
    '--ingress=proxy',
  ],
  [
    'the Compose file',
    CLUSTER,
    // The arena's shard has a cluster name of its own.
    () =>
      `${withoutComments(read('deploy/compose.yaml'))} ${read('deploy/Dockerfile').match(/^ENV TICKMESH.*/gm)} --cluster`,
  ],
]

const trialsOf = (setUp) => TABLE.flatMap(([, ...cells]) => cells[SET_UPS.indexOf(setUp)].slice(1))

describe('the table "What survives what"', () => {
  it('says in the manual what its trials prove', () => {
    const [, section] = read('docs/operations/durability.md').split(/^## What survives what/m)
    const rows = section
      .replace(/\[([^\]]*)\]\([^)]*\)/g, '$1')
      .match(/^\| .*/gm)
      .map((row) => row.slice(2, -2).split(' | '))
    const proven = TABLE.map(([event, ...cells]) => [event, ...cells.map(([text]) => text)])
    const shared = SHARED_ROWS.map(([event, text]) => [event, text, 'the same', 'the same'].flat().slice(0, 4))
    expect(rows).toEqual([['event', ...SET_UPS], ...proven, ...shared])
    for (const [, , file] of SHARED_ROWS) expect(read(file)).toContain('expect(')
  })

  it('has a trial for each cell, which adds --keep-matches only if the cell names it', () => {
    for (const [event, ...cells] of TABLE)
      for (const [text, ...trials] of cells) {
        expect(trials.length, event).toBeGreaterThan(0)
        const addsFlag = trials.some(({ flags }) => flags?.includes('--keep-matches'))
        expect(addsFlag, `${event}: ${text}`).toBe(text.includes('--keep-matches'))
      }
  })

  for (const [name, setUp, textOf, added] of SOURCES)
    it(`is tested with the settings of ${name}`, () => {
      const [flags] = documentedFlags(setUp, ['a:1', 'b:2', 'c:3'])
      expect(settingsIn(textOf())).toEqual(settingsIn(['', ...flags, added].join(' ')))
      if (added !== undefined) expect(trialsOf(setUp).map(({ flags }) => flags)).toContainEqual([added])
    })
})
