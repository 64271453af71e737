----------------------------- MODULE LeaseSets ------------------------------
(***************************************************************************)
(* One lease of several names. A client wants any set of names. It has an  *)
(* entry in the queue of each, and holds when each is the first one there. *)
(* Entries may be deleted externally while their client waits or holds.    *)
(***************************************************************************)
EXTENDS Naturals, FiniteSets, TLC, Witness

CONSTANTS
  Clients,  \* the processes that want names
  Names,    \* the locks
  Writes,   \* how often entries may be created, all together
  Create,   \* entries are created all "together", or "each" by a write of its own
  Replace   \* when one is deleted, "all" are created again, or only the "missing" one

ASSUME /\ Create \in {"together", "each"}
       /\ Replace \in {"all", "missing"}

VARIABLES
  revision,  \* the store's counter of writes that create entries
  entries,   \* the entries in the store
  wanted,    \* the names that each client wants; none if it is idle
  missing    \* those of them for which it still has to create an entry

vars == <<revision, entries, wanted, missing>>

Init ==
  /\ revision = 0
  /\ entries = {}
  /\ wanted = [c \in Clients |-> {}]
  /\ missing = [c \in Clients |-> {}]

Own(c) == {e \in entries : e.client = c}

IsFirst(entry) == \A e \in entries : e.name = entry.name => entry.revision <= e.revision

IsComplete(c) == {e.name : e \in Own(c)} = wanted[c]

Holding(c) == wanted[c] # {} /\ IsComplete(c) /\ \A e \in Own(c) : IsFirst(e)

\* Code: LocalQueues.enter
Enter(c) ==
  /\ wanted[c] = {}
  /\ \E names \in SUBSET Names \ {{}} :
       /\ wanted' = [wanted EXCEPT ![c] = names]
       /\ missing' = [missing EXCEPT ![c] = names]
  /\ UNCHANGED <<revision, entries>>

\* Code: EntryGroup.enqueue, StoreSession.enqueueAll
Enqueue(c) ==
  /\ missing[c] # {}
  /\ revision < Writes
  /\ \E names \in (IF Create = "together" THEN {missing[c]} ELSE {{n} : n \in missing[c]}) :
       /\ entries' = entries \cup
            {[client |-> c, name |-> n, revision |-> revision + 1] : n \in names}
       /\ missing' = [missing EXCEPT ![c] = @ \ names]
  /\ revision' = revision + 1
  /\ UNCHANGED wanted

(* The holder releases, or a waiter gives up. *)
\* Code: Contender.removeEntries
Leave(c) ==
  /\ wanted[c] # {}
  /\ entries' = entries \ Own(c)
  /\ wanted' = [wanted EXCEPT ![c] = {}]
  /\ missing' = [missing EXCEPT ![c] = {}]
  /\ Holding(c) /\ Cardinality(wanted[c]) > 1 => Witness("several names held")
  /\ UNCHANGED revision

\* Code: an operator
Delete == \E e \in entries :
  /\ entries' = entries \ {e}
  /\ UNCHANGED <<revision, wanted, missing>>

(* A waiter has noticed that one of its entries was deleted. *)
\* Code: EntryGroup.lost, Contender.lost
EnterAgain(c) ==
  /\ missing[c] = {}
  /\ ~IsComplete(c)
  /\ IF Replace = "all"
       THEN /\ entries' = entries \ Own(c)
            /\ missing' = [missing EXCEPT ![c] = wanted[c]]
            /\ Own(c) # {} => Witness("the other entries replaced")
       ELSE /\ missing' = [missing EXCEPT ![c] = wanted[c] \ {e.name : e \in Own(c)}]
            /\ UNCHANGED entries
  /\ UNCHANGED <<revision, wanted>>

-----------------------------------------------------------------------------
Next ==
  \/ \E c \in Clients :
       \/ Enter(c) \/ Enqueue(c) \/ Leave(c) \/ EnterAgain(c)
  \/ Delete

Spec == Init /\ [][Next]_vars

Symmetry == Permutations(Clients) \cup Permutations(Names)

-----------------------------------------------------------------------------
(* What must hold *)

(* No name has two holders. *)
OneHolder ==
  \A c, d \in Clients : c # d /\ Holding(c) /\ Holding(d) => wanted[c] \cap wanted[d] = {}

(* If all clients that want names have their entries, one of them holds. *)
NoDeadlock ==
  LET waiting == {c \in Clients : wanted[c] # {}} IN
  waiting # {} => \E c \in waiting : Holding(c) \/ ~IsComplete(c)
=============================================================================
