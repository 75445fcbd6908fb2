/** Where one chooses a name and a room. */
import { type KeyboardEvent, useState } from 'react'
import { useLobby } from 'tickmesh/react'
import { AnimalFace } from './animal-face.tsx'
import { game } from './game.ts'

/** A page on another host, such as a portal, is built with VITE_SERVER_URL=wss://game.example.com. */
export const SERVER: string = import.meta.env.VITE_SERVER_URL || 'tickmesh'

interface HallProps {
  readonly name: string
  readonly isInvited: boolean
  readonly onName: (name: string) => void
}

export function Hall({ name, isInvited, onName }: HallProps) {
  const [typed, setTyped] = useState(name)
  return (
    <main className="hall">
      <div className="parade">
        {[1, 2, 3, 4, 5].map((seat) => (
          <AnimalFace key={seat} seat={seat} />
        ))}
      </div>
      <h1>Party!</h1>
      {/* No form, because a sandboxed iframe may not submit one. */}
      <div className="name">
        <input
          aria-label="Your name"
          placeholder="Your name"
          maxLength={12}
          value={typed}
          onChange={(event) => setTyped(event.target.value)}
          onKeyDown={(event) => isEnter(event) && onName(typed.trim())}
        />
        {typed.trim() !== name && (
          <button type="button" onClick={() => onName(typed.trim())}>
            {isInvited ? 'Join' : 'OK'}
          </button>
        )}
      </div>
      {name !== '' && <Rooms name={name} />}
    </main>
  )
}

/** False for the Enter that only confirms a word, as when one types Japanese. */
export const isEnter = ({ key, nativeEvent }: KeyboardEvent) => key === 'Enter' && !nativeEvent.isComposing

function Rooms({ name }: { readonly name: string }) {
  const { rooms, error } = useLobby(game, SERVER, {
    name,
    lists: ['rooms'],
    filter: { openFirst: true },
    reloadWhen: 'now',
  })
  return (
    <>
      <a className="button" href={`#${newRoomName()}`}>
        New room
      </a>
      {error && <p>The list of rooms is not available right now.</p>}
      <ul>
        {rooms.map(({ id, attributes }) => (
          <li key={id}>
            <a className="button quiet" href={`#${id}`}>
              {id} <small>{attributes.people}</small>
            </a>
          </li>
        ))}
      </ul>
    </>
  )
}

const FIRST = ['happy', 'sleepy', 'fluffy', 'tiny', 'brave', 'silly', 'sunny', 'hungry']
const SECOND = ['kitten', 'puppy', 'piglet', 'panda', 'duckling', 'bunny', 'otter', 'hedgehog']

function newRoomName(): string {
  const any = (words: readonly string[]) => words[Math.floor(Math.random() * words.length)]
  return `${any(FIRST)}-${any(SECOND)}-${Math.floor(Math.random() * 90) + 10}`
}
