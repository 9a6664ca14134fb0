import{c as o,d as r,e as m,f as p}from"./part-Y2J2SI3P.js";import"./part-LSMZJR3N.js";export{p as PacketCard,o as useEnded,m as useIsDirect,r as useStateOf};
