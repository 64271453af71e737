---------------------------- MODULE LeaseExpiry ----------------------------
(***************************************************************************)
(* On PostgreSQL and Kubernetes the store expires nothing. Other clients   *)
(* read a session, and end it when the same renewal has been its latest    *)
(* for a TTL of their own clocks. A client that closes earlier notes the   *)
(* silence that it has seen, and the next client continues from there.     *)
(*                                                                         *)
(* All times are ages in ticks, which stop growing at the TTL. Any step    *)
(* may be delayed for any time, which covers pauses and slow networks.     *)
(***************************************************************************)
EXTENDS Integers, TLC, Witness

CONSTANTS
  Observers,
  TTL,
  Margin,    \* what the owner subtracts from the TTL
  Missed,    \* how many ticks the owner's clock may miss
  Renewals,
  CountFrom, \* "answer", or wrongly "request"
  Notes,     \* "max", or wrongly "sum"
  Ending,    \* "conditional", or wrongly "blind"
  Noting     \* "conditional", or wrongly "blind"

VARIABLES
  row,      \* the session in the store
  left,     \* the ticks for which the owner still holds its leases
  renewal,  \* the owner's request in flight
  missed,
  seen,     \* for each observer, a renewal and how long it has been the latest
  request   \* for each observer, its request in flight

vars == <<row, left, renewal, missed, seen, request>>

Max(a, b) == IF a > b THEN a ELSE b
Capped(age) == IF age > TTL THEN TTL ELSE age

Nothing == [beat |-> -1, silence |-> 0]
Idle == [step |-> "idle", beat |-> 0, silence |-> 0, age |-> 0]
NoRenewal == [step |-> "idle", age |-> 0]

Init ==
  /\ row = [beat |-> 0, noted |-> 0, ended |-> FALSE]
  /\ left = TTL - Margin
  /\ renewal = NoRenewal
  /\ missed = 0
  /\ seen = [o \in Observers |-> Nothing]
  /\ request = [o \in Observers |-> Idle]

\* Code: Ticker.read
Tick ==
  /\ \E misses \in {FALSE, missed < Missed} :
       /\ missed' = IF misses THEN missed + 1 ELSE missed
       /\ left' = IF misses THEN left ELSE Max(0, left - 1)
       /\ renewal' = IF misses \/ renewal.step = "idle"
                       THEN renewal
                       ELSE [renewal EXCEPT !.age = Capped(@ + 1)]
  /\ seen' = [o \in Observers |->
                IF seen[o] = Nothing THEN Nothing ELSE [seen[o] EXCEPT !.silence = Capped(@ + 1)]]
  \* Only the wrong rule needs the age of a read.
  /\ request' = [o \in Observers |->
                   IF CountFrom = "request" /\ request[o].step \in {"asked", "read"}
                     THEN [request[o] EXCEPT !.age = Capped(@ + 1)]
                     ELSE request[o]]
  /\ UNCHANGED row

\* Code: StoreSession.heartbeat
SendRenewal ==
  /\ left > 0 /\ renewal.step = "idle" /\ row.beat < Renewals
  /\ renewal' = [step |-> "sent", age |-> 0]
  /\ UNCHANGED <<row, left, missed, seen, request>>

\* Code: Sessions.renew, SessionLease.renew
ApplyRenewal ==
  /\ renewal.step = "sent" /\ ~row.ended
  /\ row' = [row EXCEPT !.beat = @ + 1, !.noted = 0]
  /\ renewal' = [renewal EXCEPT !.step = "applied"]
  /\ UNCHANGED <<left, missed, seen, request>>

\* Code: LeaseDeadline.extend
AcknowledgeRenewal ==
  /\ renewal.step = "applied"
  /\ left' = IF left > 0 THEN Max(left, TTL - Margin - renewal.age) ELSE 0
  /\ renewal' = NoRenewal
  /\ UNCHANGED <<row, missed, seen, request>>

\* Code: Look.take, ApiServer.listSessions
Ask(o) ==
  /\ request[o] = Idle /\ ~row.ended
  /\ request' = [request EXCEPT ![o].step = "asked"]
  /\ UNCHANGED <<row, left, renewal, missed, seen>>

\* Code: ExpiryQueries, SessionLease.sighting
Read(o) ==
  /\ request[o].step = "asked"
  /\ request' = [request EXCEPT ![o].step = "read", ![o].beat = row.beat, ![o].silence = row.noted]
  /\ UNCHANGED <<row, left, renewal, missed, seen>>

\* Code: ExpiryRule.observe
Observe(o) ==
  LET answer == request[o]
      own == IF seen[o].beat = answer.beat THEN seen[o].silence ELSE answer.age
      silence == Capped(IF Notes = "sum" THEN own + answer.silence ELSE Max(own, answer.silence))
  IN /\ answer.step = "read"
     /\ seen' = [seen EXCEPT ![o] = [beat |-> answer.beat, silence |-> silence]]
     /\ request' = [request EXCEPT ![o] =
                      IF silence = TTL THEN [Idle EXCEPT !.step = "end", !.beat = answer.beat] ELSE Idle]
     /\ UNCHANGED <<row, left, renewal, missed>>
     /\ IF answer.silence > own THEN Witness("continued from a note") ELSE TRUE

\* Code: ExpiryQueries.expire, SessionLease.preconditions
End(o) ==
  LET applies == Ending = "blind" \/ request[o].beat = row.beat
  IN /\ request[o].step = "end"
     /\ row' = [row EXCEPT !.ended = @ \/ applies]
     /\ request' = [request EXCEPT ![o] = Idle]
     /\ UNCHANGED <<left, renewal, missed, seen>>
     /\ Witness(IF applies THEN "a session ended" ELSE "a renewal overtook the ending")

\* Code: ExpiryRule.silence
Close(o) ==
  /\ request[o] = Idle /\ seen[o] # Nothing
  /\ request' = [request EXCEPT ![o] =
                   [Idle EXCEPT !.step = "note", !.beat = seen[o].beat, !.silence = seen[o].silence]]
  /\ seen' = [seen EXCEPT ![o] = Nothing]
  /\ UNCHANGED <<row, left, renewal, missed>>

\* Code: ExpiryQueries.noteSilence, SessionLease.noteSilence
Note(o) ==
  LET applies == Noting = "blind" \/ request[o].beat = row.beat
  IN /\ request[o].step = "note"
     /\ row' = IF applies THEN [row EXCEPT !.noted = Max(@, request[o].silence)] ELSE row
     /\ request' = [request EXCEPT ![o] = Idle]
     /\ UNCHANGED <<left, renewal, missed, seen>>
     /\ IF applies THEN TRUE ELSE Witness("a renewal overtook a note")

Next ==
  \/ Tick
  \/ SendRenewal
  \/ ApplyRenewal
  \/ AcknowledgeRenewal
  \/ \E o \in Observers :
       \/ Ask(o)
       \/ Read(o)
       \/ Observe(o)
       \/ End(o)
       \/ Close(o)
       \/ Note(o)

Spec == Init /\ [][Next]_vars

Symmetry == Permutations(Observers)

(* No session is ended while its owner still holds a lease. *)
HeldIsPromised == row.ended => left = 0
=============================================================================
