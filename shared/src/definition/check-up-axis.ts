/** Refuses the parts of a definition that cannot obey its option `up`. */
import { definitionError } from '../fields/definition-assertions.ts'
import { axisResolver } from '../game/position.ts'
import type { UntypedDefinition, UntypedEntity } from '../game/untyped-definition.ts'

export function checkUpAxis({ id, up, entities }: UntypedDefinition): void {
  if (up === undefined) return
  if (up !== 'y' && up !== 'z')
    throw definitionError([
      `${id}.up is ${String(up)}.`,
      "Give 'y' or 'z': the field that is the height in your 3D game.",
    ])
  const types = Object.entries(entities)
  const has = (axis: string) => types.some(([, type]) => type.fields[axisResolver(type, up)(axis)])
  if (up === 'y' && has('y') && !has('z'))
    throw definitionError([
      `${id}.up is 'y', so the ground is x and z, but no entity type has a field z.`,
      'Leave out `up` in a 2D game, also if it is seen from the side.',
    ])
  for (const [name, entity] of types) checkEntity(`${id}.entities.${name}`, entity, up)
}

function checkEntity(place: string, { hitbox, body, fields, index }: UntypedEntity, up: 'y' | 'z'): void {
  if (index !== undefined && [index.on(up).x, index.on(up).y].includes(up))
    throw definitionError([`${place}.index uses "${up}", which is the height.`, 'Leave out the names of the fields.'])
  if (up === 'z') return
  const isFlat = "is 2D, so it lies in x and y. But with up: 'y', the ground is x and z."
  if (hitbox?.dimensions === 2)
    throw definitionError([
      `${place}.hitbox ${isFlat}`,
      "Take sphere, box3 or capsule3. Or keep the height in z, with up: 'z'.",
    ])
  if (body !== undefined && fields.qw === undefined && fields.spin !== undefined)
    throw definitionError([`${place}.body ${isFlat}`, "Take physics3d. Or keep the height in z, with up: 'z'."])
}
