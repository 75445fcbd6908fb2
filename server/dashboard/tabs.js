// @ts-check
/** The console's tabs, in the order of the navigation. The address `#/PATH/a/b` shows `view(['a', 'b'])`. */
import { bansView } from './bans.js'
import { boardsView } from './boards.js'
import { clusterView } from './cluster.js'
import { effectsView } from './effects.js'
import { overviewView } from './overview.js'
import { playersView } from './players.js'
import { recordView } from './record.js'
import { roomsView } from './rooms.js'

/** @type {{ path: string, title: string, view: (parts: string[]) => unknown }[]} */
export const TABS = [
  // The first tab is the first page.
  { path: 'overview', title: 'Overview', view: overviewView },
  { path: 'rooms', title: 'Rooms', view: roomsView },
  { path: 'players', title: 'Players', view: playersView },
  { path: 'bans', title: 'Bans', view: bansView },
  { path: 'boards', title: 'Leaderboards', view: boardsView },
  { path: 'effects', title: 'Effects', view: effectsView },
  { path: 'record', title: 'Audit log', view: recordView },
  { path: 'cluster', title: 'Cluster', view: clusterView },
]
