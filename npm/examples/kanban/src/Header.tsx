// The connection status, the participants, and undo.

import type { QuorateError } from "quorate";
import { useConnectionStatus, useHistory } from "quorate/react";
import { useEffect, useState } from "react";

import { history } from "./board";
import { Avatar, Icon } from "./icons";
import { connection, me, useOthers } from "./sync";

export function Header() {
  const isOnline = useConnectionStatus(connection) === "open";
  const { canUndo, canRedo } = useHistory(history);
  const others = useOthers();
  const [isRefused, setRefused] = useState(false);
  useEffect(() => {
    const check = (error?: QuorateError) => setRefused(error?.is("refused") ?? false);
    connection.synced.catch(check);
    return connection.on((_, error) => check(error));
  }, []);
  return (
    <header>
      <h1>Team board</h1>
      <output data-online={isOnline}>{isOnline ? "Online" : "Offline"}</output>
      <div className="people">
        {others.map(([id, user]) => (
          <Avatar key={id} user={user} />
        ))}
        <Avatar user={{ ...me, name: `${me.name} (you)` }} />
      </div>
      <button aria-label="Undo" title="Undo" disabled={!canUndo} onClick={() => history.undo()}>
        <Icon name="undo" />
      </button>
      <button aria-label="Redo" title="Redo" disabled={!canRedo} onClick={() => history.redo()}>
        <Icon name="redo" />
      </button>
      {isRefused && <p role="alert">The server refused the token. Open the address that it printed.</p>}
    </header>
  );
}
