import type { Plugin } from 'vite'
import { otherMachinesPlugin } from './other-machines.ts'
import { tickmesh as gamePlugin } from './plugin.ts'
import { isStartedByCommand } from './project-folder.ts'
import { SharedPageBuilder } from './shared-page-builder.ts'

/**
 * Runs your game server inside Vite's dev server. Other machines get only a build of the client, never your sources.
 * `tickmesh dev` adds this plugin automatically.
 */
export function tickmesh(): Plugin[] {
  // A command adds its own plugin for other machines.
  const apply: Plugin['apply'] = ({ plugins = [] }, { command }) =>
    command === 'serve' && !isStartedByCommand({ plugins })
  return [gamePlugin(), { ...otherMachinesPlugin(new SharedPageBuilder()), apply }]
}
