/** `tickmesh deploy`: writes the files for a host or a portal, and prints the remaining steps. It contacts no host. */
import { existsSync, mkdirSync, readFileSync, writeFileSync } from 'node:fs'
import { dirname } from 'node:path'
import { DEFAULT_DATABASE } from '@tickmesh/server/database'
import { FLAG, readArguments, TEXT } from '../commands/command-line.ts'
import { buildWarning } from '../commands/deploy/dockerfile.ts'
import { dockerignore, ignoredClientWarning } from '../commands/deploy/dockerignore.ts'
import { compose, fly, railway, render } from '../commands/deploy/hosting-providers.ts'
import { zipPage } from '../commands/deploy/page-zip.ts'
import { startVariables } from '../commands/deploy/parse-start-script.ts'
import { planOf } from '../commands/deploy/plan.ts'
import { dataChanges, readImage } from '../commands/deploy/previous-deployment.ts'
import { readProject } from '../commands/deploy/read-project.ts'
import { ProjectError } from '../project/project-error.ts'

const HOSTS = new Map(
  Object.entries({
    compose: { write: compose, file: 'compose.yaml' },
    fly: { write: fly, file: 'fly.toml' },
    railway: { write: railway, file: '.railway/railway.ts' },
    render: { write: render, file: 'render.yaml' },
  }),
)
const FLAGS = { domain: TEXT, name: TEXT, origins: TEXT, postgres: FLAG, sleep: FLAG, 'no-sleep': FLAG, force: FLAG }
const TARGETS = `Name one of these, as in "npx tickmesh deploy fly":
  compose   a Linux machine with Docker Compose and Caddy
  fly       Fly.io
  railway   Railway
  render    Render
  zip       the client, for itch.io and other portals`

export async function run(args: readonly string[]): Promise<number> {
  const { values, names } = readArguments(args, FLAGS, 1)
  const [target = ''] = names
  const host = HOSTS.get(target)
  if (host === undefined && target !== 'zip') throw new ProjectError(`Missing or unknown target. ${TARGETS}`)
  if (host === undefined && (values.origins !== undefined || values.postgres || values.sleep || values['no-sleep']))
    throw new ProjectError(
      '--sleep, --origins and --postgres are settings of the server. Give them to the target that runs it.',
    )
  const existing = host && textOf(host.file)
  const before = [textOf('Dockerfile') ?? '', existing ?? ''] as const
  const project = await readProject(readImage(...before))
  if (host === undefined) {
    const { file, steps } = await zipPage(project, values)
    report([file], steps)
    return 0
  }
  const plan = planOf(project, values, existing)
  const { files, steps, table } = host.write(plan)
  const all = { ...dockerignore(project), ...files }
  writeFiles(all, values.force === true)
  for (const warning of [buildWarning(project), ignoredClientWarning(project)])
    if (warning !== undefined) console.warn(warning)
  if (project.unnamedDatabase !== undefined && !plan.postgres)
    console.warn(`${project.unnamedDatabase.message} ${project.unnamedDatabase.remedy}`)
  if (startVariables(project.packageFile.scripts?.start) === undefined)
    console.warn(
      'The Dockerfile runs "tickmesh start", not your script "start". For your own server, change its last line.',
    )
  report(Object.keys(all), steps)
  const rows = table.map(([subject, text]) => `  ${subject.padEnd(11)}${text.replaceAll('\n', `\n${' '.repeat(13)}`)}`)
  console.log(`What this deployment gets:\n\n${rows.join('\n')}\n`)
  const usual = { TICKMESH_DATABASE: project.ownDatabase ?? DEFAULT_DATABASE }
  const changes = dataChanges(before, [files.Dockerfile ?? '', files[host.file] ?? ''], usual)
  if (existing !== undefined && changes.length > 0)
    console.warn(
      `A server that runs from the earlier files may not find its data or players with the new ones:\n\n  ${changes.join('\n  ')}\n\nNo data is moved. If you did not intend that, set the earlier values in the script "start", and run this command again.\n`,
    )
  return 0
}

/** Git on Windows changes line ends. */
function textOf(file: string): string | undefined {
  return existsSync(file) ? readFileSync(file, 'utf8').replaceAll('\r', '') : undefined
}

/** Writes all files or none. */
function writeFiles(files: Readonly<Record<string, string>>, mayReplace: boolean): void {
  const differs = (name: string) => (textOf(name) ?? files[name]) !== files[name]
  const others = Object.keys(files).filter(differs)
  if (others.length > 0 && !mayReplace)
    throw new ProjectError(
      `Nothing was written, because these files exist with other content: ${others.join(', ')}. To replace them, add --force. Repeat --origins then, if you gave it before.`,
    )
  for (const [name, text] of Object.entries(files)) {
    mkdirSync(dirname(name), { recursive: true })
    writeFileSync(name, text)
  }
}

function report(files: readonly string[], steps: readonly string[]): void {
  const numbered = steps.filter((step) => step !== '').map((step, at) => `  ${at + 1}. ${step}`)
  console.log(`Wrote ${files.join(', ')}. What remains to do:\n\n${numbered.join('\n')}\n`)
}
