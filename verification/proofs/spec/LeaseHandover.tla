--------------------------- MODULE LeaseHandover ----------------------------
(***************************************************************************)
(* One waiter for an exclusive lock. The entries ahead leave in any order, *)
(* and a tool may delete the waiter's own entry. Every answer and every    *)
(* notification may be delayed for any length of time.                     *)
(***************************************************************************)
EXTENDS Naturals, FiniteSets, TLC, Witness

CONSTANTS
  Ahead,    \* the greatest number of entries ahead of the waiter
  Ordered,  \* whether the store reports a release only after an earlier deletion of the waiter
  Trusts,   \* whether the client believes that it does
  Limit,    \* for how many ticks an early read confirms the own entry
  Counted,  \* the limit counts from the "request", from the "answer", or "never"
  Grants    \* a notification grants only the "next" in line, or "any" waiter that has no doubt

ASSUME /\ Counted \in {"request", "answer", "never"}
       /\ Grants \in {"next", "any"}

VARIABLES
  queue,    \* the numbers of the entries that are ahead in the store
  own,      \* the waiter's entry "exists", or was deleted "before" or "after" the last release
  goneFor,  \* the ticks since that deletion
  phase,    \* "waiting", "asking", "answered", "lost", or granted by a "read" or a "watch"
  view,     \* the entries ahead in the latest view
  shown,    \* whether that view shows the own entry
  early,    \* whether that view is from an early read
  age       \* the ticks that the client has counted for that view

vars == <<queue, own, goneFor, phase, view, shown, early, age>>

Init ==
  /\ queue \in {1..n : n \in 1..Ahead}
  /\ own = "exists"
  /\ goneFor = 0
  /\ phase = "waiting"
  /\ view = queue
  /\ shown = TRUE
  /\ early = FALSE
  /\ age = 0

Last(entries) == CHOOSE e \in entries : \A other \in entries : other <= e

IsNextInLine == Cardinality(view) = 1

ReadsEarly == Trusts /\ ~IsNextInLine

Watched == IF ReadsEarly THEN Last(view \ {Last(view)}) ELSE Last(view)

IsGranted == phase \in {"read", "watch"}

(* Times are cut off above the limit, which keeps the model finite. *)
Later(ticks) == IF ticks > Limit THEN ticks ELSE ticks + 1

Ask(isEarly) ==
  /\ phase' = "asking"
  /\ early' = isEarly
  /\ age' = 0

(* A holder releases, or a waiter ahead gives up. *)
\* Code: Contender.removeEntries
Leave == \E e \in queue :
  /\ queue' = queue \ {e}
  /\ UNCHANGED <<own, goneFor, phase, view, shown, early, age>>

\* Code: an operator
Delete ==
  /\ own = "exists"
  /\ ~IsGranted
  /\ own' = IF queue = {} THEN "after" ELSE "before"
  /\ UNCHANGED <<queue, goneFor, phase, view, shown, early, age>>

\* Code: Ticker.read
Tick ==
  /\ ~IsGranted
  /\ goneFor' = IF own = "exists" THEN 0 ELSE Later(goneFor)
  /\ age' = Later(age)
  /\ UNCHANGED <<queue, own, phase, view, shown, early>>

(* The waiter hears that the watched entry has left. *)
\* Code: Predecessors.deleted, EarlyRead.hasExpired
Notified ==
  /\ phase = "waiting"
  /\ Watched \notin queue
  /\ Ordered /\ IsNextInLine => own # "before"
  /\ UNCHANGED <<queue, own, goneFor, view, shown>>
  /\ LET expired == early /\ Counted # "never" /\ age > Limit IN
     IF Trusts /\ (IsNextInLine \/ Grants = "any") /\ ~expired
       THEN /\ phase' = "watch"
            /\ UNCHANGED <<early, age>>
            /\ early => Witness("granted after an early read")
            /\ early /\ own = "after" => Witness("granted an entry that was just deleted")
       ELSE /\ Ask(ReadsEarly)
            /\ expired /\ IsNextInLine => Witness("an early read expired")

(* The periodic read, or the read after a watch has failed. *)
\* Code: Predecessors.read
Recheck ==
  /\ phase = "waiting"
  /\ Ask(FALSE)
  /\ UNCHANGED <<queue, own, goneFor, view, shown>>

(* Only a waiter that may be next in line watches its own entry. *)
\* Code: QueueEntry.deleted
NoticeDeletion ==
  /\ phase = "waiting"
  /\ Cardinality(view) <= IF Trusts THEN 2 ELSE 1
  /\ own # "exists"
  /\ phase' = "lost"
  /\ UNCHANGED <<queue, own, goneFor, view, shown, early, age>>

\* Code: StoreSession.readAgain
Read ==
  /\ phase = "asking"
  /\ phase' = "answered"
  /\ view' = queue
  /\ shown' = (own = "exists")
  /\ UNCHANGED <<queue, own, goneFor, early, age>>

\* Code: QueueEntry.seen
See ==
  /\ phase = "answered"
  /\ phase' = IF ~shown THEN "lost" ELSE IF view = {} THEN "read" ELSE "waiting"
  /\ age' = IF Counted = "answer" THEN 0 ELSE age
  /\ UNCHANGED <<queue, own, goneFor, view, shown, early>>
  /\ ~shown => Witness("a read missed the own entry")
  /\ shown /\ view = {} => Witness("granted by a read")

-----------------------------------------------------------------------------
Next ==
  \/ Leave \/ Delete \/ Tick
  \/ Notified \/ Recheck \/ NoticeDeletion \/ Read \/ See

Spec == Init /\ [][Next]_vars

-----------------------------------------------------------------------------
(* What must hold *)

(* The waiter gets the lock only when all entries ahead have left. *)
NobodyAhead == IsGranted => queue = {}

(* No entry is granted that was deleted before the release. *)
OutlastsTheRelease == IsGranted => own # "before"

(* An early read grants no entry that has been gone for longer than the limit. *)
RecentlyAlive == phase = "watch" /\ early => goneFor <= Limit
=============================================================================
