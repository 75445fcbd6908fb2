/** The step of a press spawns a spark, which pages predict. The room remembers the newest ids, as a timer might. */
import { clamp } from '@tickmesh/shared'
import type { MakeFeature } from '../feature.ts'
import { FUSE, SIZE } from '../schema.ts'

export const spawns: MakeFeature = (stage) => ({
  steps: {
    hero: {
      step({ x, y, joined, fires }, { fire }, ctx) {
        if (fire > 0 && ctx.canSpawn('spark'))
          ctx.command('spawned', { id: ctx.spawn('spark', { x, y, fuse: FUSE, joined, number: fires }).id })
      },
    },
    spark: {
      step(spark, _input, ctx) {
        spark.x = clamp(spark.x + 11, -SIZE, SIZE)
        spark.fuse -= 1
        if (spark.fuse > 0) return
        ctx.emit('faded', { seat: spark.owner, joined: spark.joined, number: spark.number })
        ctx.despawn(spark)
      },
    },
  },
  rules: () => ({
    commands: {
      spawned(room, { id }) {
        const { sparks } = room.attributes
        if (sparks.includes(id)) stage.accuse('id used again', `${room.id}: ${id} in tick ${room.tick}`)
        room.setAttributes({ sparks: [...sparks, id].slice(-100) })
      },
    },
  }),
  play: (page) => page.watchEvents('faded'),
})
