/** Where one chooses a name and a room. */
import { playerText } from 'tickmesh/client'
import { type Hall, useLobby, useTextInput } from 'tickmesh/react'
import { AnimalFace } from './animal-face.tsx'
import { game } from './game.ts'

/** A page on another host, such as a portal, is built with VITE_SERVER_URL=wss://game.example.com. */
export const SERVER: string = import.meta.env.VITE_SERVER_URL || 'tickmesh'

export function Entrance({ hall }: { readonly hall: Hall }) {
  const name = useTextInput(hall.setName, hall.name)
  return (
    <main className="hall">
      <div className="parade">
        {[1, 2, 3, 4, 5].map((seat) => (
          <AnimalFace key={seat} seat={seat} />
        ))}
      </div>
      <h1>Party!</h1>
      {hall.place && <p>You are invited to the room {hall.place.room}.</p>}
      {hall.error && <p role="alert">{playerText(hall.error)}</p>}
      <div className="name">
        <input {...name.props} aria-label="Your name" placeholder="Your name" maxLength={12} />
        {name.text !== hall.name && (
          <button type="button" onClick={name.submit}>
            {hall.place ? 'Join' : 'OK'}
          </button>
        )}
      </div>
      {hall.name !== '' && <Rooms hall={hall} saveName={name.submit} />}
    </main>
  )
}

function Rooms({ hall, saveName }: { readonly hall: Hall; readonly saveName: () => void }) {
  const { rooms, error, isRetrying, joinAgain } = useLobby(game, SERVER, {
    lists: ['rooms'],
    filter: { openFirst: true },
    reloadWhen: 'now',
  })
  const create = () => {
    saveName()
    hall.create()
  }
  return (
    <>
      <button type="button" disabled={hall.isBusy} onClick={create}>
        New room
      </button>
      {error && <p>The rooms are not available right now.</p>}
      {error && !isRetrying && (
        <button type="button" className="quiet" onClick={joinAgain}>
          Try again
        </button>
      )}
      <ul>
        {rooms.map(({ id, attributes }) => (
          <li key={id}>
            <a className="button quiet" href={`#${id}`} onClick={saveName}>
              {id} <small>{attributes.people}</small>
            </a>
          </li>
        ))}
      </ul>
    </>
  )
}
