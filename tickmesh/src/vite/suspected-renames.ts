/** Finds what looks like a rename in an edit. It only warns, because only `renamedFrom` can say that it is one. */
import { describeGame, namesOf, placeIn, SchemaRenames, type UntypedUpgrade } from '@tickmesh/shared/internal'
import { type GameModule, gamesOf, type ProjectGame } from '../project/game-module.ts'

/** Returns a warning for each place, such as an entity type, that has lost a name and gained another. */
export function suspectedRenames(old: GameModule, next: GameModule): string[] {
  return gamesOf(next).flatMap((to) => {
    const from = gamesOf(old).find(({ game }) => game.id === to.game.id)
    return from === undefined ? [] : warningsOf(from, to)
  })
}

function warningsOf(from: ProjectGame, to: ProjectGame): string[] {
  const { renamedFrom, dropped: meantToDrop = [] } = upgradeOf(to)
  const names = namesOf(describeGame(to.game))
  const renames = new SchemaRenames(names, renamedFrom, upgradeOf(from).renamedFrom)
  const oldNames = namesOf(renames.game(describeGame(from.game)))
  return [...names].flatMap(([parent, now]) => {
    const before = oldNames.get(parent) ?? []
    const dropped = before.filter((name) => !now.includes(name) && !meantToDrop.includes(placeIn(parent, name)))
    const added = now.filter((name) => !before.includes(name))
    const [was, is] = [dropped[0], added[0]]
    if (was === undefined || is === undefined) return []
    const listed = (all: string[]) => all.map((name) => placeIn(parent, name)).join(', ')
    const declaration = `upgrade: { renamedFrom: { '${placeIn(parent, is)}': '${was}' } }`
    return `This edit drops ${listed(dropped)} and adds ${listed(added)}, so no values carry over. If that is a rename, declare it in the rules, as in ${declaration}.`
  })
}

function upgradeOf({ rules: { upgrade } }: ProjectGame): Pick<UntypedUpgrade, 'renamedFrom' | 'dropped'> {
  return typeof upgrade === 'object' && upgrade !== null ? upgrade : {}
}
