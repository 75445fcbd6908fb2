/** The doctor's interface. Its checks are loaded only when it is asked, because most servers never need them. */

import type { Variables } from '../env/normalize-setting.ts'
import { takeFlags } from '../settings/custom-flags.ts'
import { examineSettings } from '../settings/read-settings.ts'
import type { InnerOptions, ServeOptions } from '../settings/serve-options.ts'
import { type Finding, problemOf, reportOf, warning } from './finding.ts'
import type { Examined } from './run-checks.ts'

/**
 * Says what will not work for players of a server with these options: addresses, ports, proxies, certificates, disks,
 * clocks and more. If the server does not run, its port is used for a moment.
 *
 *     const findings = await examineServer({ options, publicUrl: 'wss://game.example' })
 */
export async function examineServer(examined: Examined): Promise<readonly Finding[]> {
  const { examine } = await import('./run-checks.ts')
  return examine(examined)
}

/** What a program that examines a server prints, and whether it found no problem. */
export interface DoctorReport {
  readonly text: string
  readonly isWell: boolean
}

/**
 * For a program that examines a server: reads its options as the server does, and returns what to print. Takes the flags
 * `--json`, and `--public-url` also for a server without a cluster.
 *
 *     const { text, isWell } = await askDoctor(process.argv.slice(2), process.env, readSettings)
 */
export async function askDoctor(
  args: readonly string[],
  variables: Variables,
  readOptions: (args: readonly string[], variables: Variables) => ServeOptions | Promise<ServeOptions>,
): Promise<DoctorReport> {
  const { values, rest } = takeFlags(args, { json: { type: 'boolean' }, 'public-url': { type: 'string' } })
  const publicUrl = values['public-url'] || undefined
  let findings: readonly Finding[]
  try {
    const options: InnerOptions = await readOptions(rest, variables)
    const settings = examineSettings(rest, variables, options, 'skip')
    const { cluster: _cluster, ...alone } = options
    const examined = options.isOneMachine ? alone : options
    const found = await examineServer({ options: examined, publicUrl, secretFiles: settings.secretFiles })
    const ignored = settings.ignored.map(({ problem, remedy }) =>
      warning('VARIABLE_IGNORED', problem, 'The server runs as if the variable were not set.', remedy),
    )
    const problems = found.filter(({ level }) => level === 'problem').length
    findings = found.toSpliced(problems, 0, ...ignored)
  } catch (error) {
    findings = [problemOf('CANNOT_START', error, 'The server does not start.')]
  }
  const isWell = findings.every(({ level }) => level !== 'problem')
  return { text: values.json === true ? JSON.stringify({ ok: isWell, findings }) : reportOf(findings), isWell }
}
