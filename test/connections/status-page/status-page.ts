/** A page that plays the version with which it was loaded. Its address names the room. */
import { keepPlaying, statusLine } from '@tickmesh/client'
import { gameOf } from './status-game.ts'

Object.assign(window, { statusLine })
const { version = '' } = document.documentElement.dataset
const room = location.hash.slice(1)
keepPlaying(gameOf(version), '/tickmesh', room === '' ? {} : { room }, (room) => {
  room.onFrame(() => {
    document.title = `${room.id} ${version}`
  })
  room.onClose(() => {
    document.title = ''
  })
})
