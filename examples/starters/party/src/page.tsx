import { StrictMode } from 'react'
import { createRoot } from 'react-dom/client'
import { useHall } from 'tickmesh/react'
import { game } from './game.ts'
import { Entrance, SERVER } from './hall.tsx'
import { Party } from './party.tsx'

/** A room code, such as E4MESK, in any letter case. */
const CODE = /^[a-hjkmnp-z2-9]{6}$/i

/** The address says which room: `/#kitten`. So an invitation is a link, and the Back button leaves. */
function Page() {
  const hall = useHall(game, SERVER)
  const { name, place } = hall
  if (name === '' || place === undefined) return <Entrance hall={hall} />
  const room = CODE.test(place.room) ? place.room.toUpperCase() : place.room
  return <Party key={room} place={room === place.room ? place : { ...place, room }} name={name} onLeave={hall.leave} />
}

const root = document.getElementById('root')
if (root) {
  createRoot(root).render(
    <StrictMode>
      <Page />
    </StrictMode>,
  )
}
