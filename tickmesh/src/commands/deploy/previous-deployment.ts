/** Reads what the files of an earlier run give to the server, so that new files do not cut it off from its data. */
import { startVariables } from './parse-start-script.ts'

type Texts = Readonly<Record<string, string>>

/** The variables that decide where a server's data is, or who its players are. */
const FINDS_DATA =
  /^TICKMESH_(?:DATABASE(?:_URL_FILE)?|(?:MATCHES|JOURNAL|DATA)_DIR|RECORD|DEPLOYMENT|REGION|NAME|CLUSTER(?:_KEY)?|KEY_FILE|(?:LOGINS|TICKETS)_\w+)$/
/** What `--postgres` sets. */
export const POSTGRES = 'env://DATABASE_URL'
/** In a Dockerfile, this precedes the variables that the author's settings must not change. */
export const KEPT_NOTE = '# Kept as deployed. To use your settings, delete this line and run "tickmesh deploy" again: '

/** Tells `--sleep` from an author's own edit of the host's setting, which must not change anything else. */
export const SLEEP_NOTE = 'Written with --sleep.'

/** A variable and its value in a Dockerfile, or in YAML, TOML or TypeScript. */
const VARIABLE = /(TICKMESH_\w+)["']?(?:,?\s+value)?\s*[:=] *(?:"((?:\\.|[^"\\])*)"|'([^']*)'|([^\s,}]+))/g
const COMMAND = /^(?:ENTRYPOINT|CMD) .*/gm

export interface Image {
  /** The variables of `FINDS_DATA`, also those that the author has added to the host's file. */
  readonly variables: Texts
  /** Whether this variable must keep its deployed value, whatever the author's settings say. */
  keeps(name: string): boolean
}

/** Pass '' for a file that does not exist. */
export function readImage(dockerfile: string, hostFile: string): Image {
  const written = variablesIn(dockerfile.replace(COMMAND, ''))
  const isOfPlan = (name: string, value: string) => name === 'TICKMESH_DEPLOYMENT' || value === POSTGRES
  const [, flags = ''] = /tickmesh\.js start(.*)/.exec(commandOf(dockerfile)) ?? []
  const edits = Object.fromEntries([
    ...Object.entries(variablesIn(hostFile)).filter(
      ([name, value]) => !isOfPlan(name, value) && value !== written[name],
    ),
    ...Object.entries(startVariables(`tickmesh start ${flags}`) ?? {}).filter(([name]) => FINDS_DATA.test(name)),
  ])
  // The images of Tickmesh 0.4.0 and earlier got none of the author's settings.
  const ignoredSettings =
    dockerfile.includes('tickmesh.js') && !/^(?:ENTRYPOINT \["bash"|# Your settings)/m.test(dockerfile)
  const noted = dockerfile.split(KEPT_NOTE)[1]?.match(/.*/)?.[0].split(', ') ?? []
  return {
    variables: { ...written, ...edits },
    keeps: (name) => FINDS_DATA.test(name) && (ignoredSettings || name in edits || noted.includes(name)),
  }
}

/** The image's command as one line. */
function commandOf(dockerfile: string): string {
  const lines = dockerfile.match(COMMAND) ?? []
  return lines
    .map((line) => line.replaceAll(/", *"/g, ' ').replaceAll(/^\w+ |["\\[\]]/g, ''))
    .join(' ')
    .replace(/\$@ (?:ba)?sh/, '')
}

function variablesIn(text: string): Texts {
  const found = [...text.replaceAll(/^\s*(?:#|\/\/).*/gm, '').matchAll(VARIABLE)].map(
    ([, name = '', double, single, bare = '']) => [name, double?.replaceAll(/\\(.)/g, '$1') ?? single ?? bare] as const,
  )
  return Object.fromEntries(
    found.filter(([name, value]) => FINDS_DATA.test(name) && value !== '' && !value.startsWith('railway.')),
  )
}

/** What the flags of an earlier run, or the author's edits, have put into a host's file. */
export function readHostFile(text: string) {
  const { TICKMESH_DATABASE, TICKMESH_DEPLOYMENT } = variablesIn(text)
  return {
    postgres: TICKMESH_DATABASE === POSTGRES,
    deployment: TICKMESH_DEPLOYMENT,
    sleeps: text.includes(SLEEP_NOTE) || /^ *TICKMESH_SLEEP_AFTER_MS = ["']?[1-9]/m.test(text),
    name: /(?:^app = |^ +name: |railway\.project\()["']([^"']+)/m.exec(text)?.[1],
    domain: /^ +domains: \["([^"]+)"]/m.exec(text)?.[1],
    region: /(?:^primary_region = ["']|^ +region: ["']?)([a-z]+)/m.exec(text)?.[1],
    /** The variables whose values only Railway has. */
    preserved: text.match(/\w+(?=["']?: railway\.preserve\(\))/g) ?? [],
  }
}

type Files = readonly [dockerfile: string, hostFile: string]

/** Describes each change after which the server would look for its data elsewhere. `usual` has the values of the game's code. */
export function dataChanges(before: Files, after: Files, usual: Texts): string[] {
  const valuesOf = (files: Files): Record<string, string | undefined> => ({
    'the app': readHostFile(files[1]).name,
    ...usual,
    ...readImage(...files).variables,
    ...variablesIn(files[1]),
  })
  const [old, next] = [valuesOf(before), valuesOf(after)]
  // A server that has kept no matches leaves none behind.
  old.TICKMESH_DEPLOYMENT ??= next.TICKMESH_DEPLOYMENT
  old['the app'] ??= next['the app']
  return Object.keys({ ...old, ...next })
    .filter((name) => old[name] !== next[name])
    .map((name) => `${name} changes from ${shown(name, old[name])} to ${shown(name, next[name])}`)
}

function shown(name: string, value = 'nothing'): string {
  if (value !== 'nothing' && /_(?:SECRET|KEYS?)$/.test(name)) return 'a secret'
  // A URL may have a password.
  return value.replace(/^postgres(?:ql)?:.*/s, 'a PostgreSQL URL')
}
