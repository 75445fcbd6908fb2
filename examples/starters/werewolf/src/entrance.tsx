/** The first screen: a name, and a new room or a friend's code. */
import { useState } from 'react'
import { playerText } from 'tickmesh/client'
import { type Hall, useTextInput } from 'tickmesh/react'
import { Skyline } from './pictures.tsx'

const PROBLEMS = { ROOM_NOT_FOUND: 'No room has this code. Check it, or start a new room.' }

export function Entrance({ hall }: { readonly hall: Hall }) {
  const [lacksName, setLacksName] = useState(false)
  const name = useTextInput(hall.setName, hall.name)
  const withName = (go: () => void) => {
    setLacksName(name.text === '')
    if (name.text === '') return
    name.submit()
    go()
  }
  const code = useTextInput((text) => withName(() => hall.find(text)), '')
  const problem = hall.error && playerText(hall.error, PROBLEMS)
  return (
    <main className="entrance night">
      <header className="sky">
        <Skyline />
        <h1>Werewolf</h1>
        <p>One of you is not what they seem.</p>
      </header>
      <div className="fields">
        <input {...name.props} aria-label="Your name" placeholder="Your name" maxLength={12} enterKeyHint="done" />
        {hall.place ? (
          <button type="button" onClick={() => withName(() => {})}>
            Join room {hall.place.room}
          </button>
        ) : (
          <>
            <button type="button" disabled={hall.isBusy} onClick={() => withName(hall.create)}>
              New room
            </button>
            <div className="row">
              <input
                {...code.props}
                className="code"
                aria-label="Room code"
                placeholder="Code or link"
                autoCapitalize="characters"
                autoComplete="off"
                spellCheck={false}
                enterKeyHint="go"
              />
              <button type="button" className="quiet" disabled={hall.isBusy || code.text === ''} onClick={code.submit}>
                Join
              </button>
            </div>
          </>
        )}
        <p role="alert">{lacksName && name.text === '' ? 'Tell us your name first.' : problem}</p>
      </div>
      <p className="rules">
        Each night, the wolves take a villager. Each day, the village votes somebody out. Find the wolves before they
        are as many as the rest of you.
      </p>
    </main>
  )
}
