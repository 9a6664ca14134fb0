import{c as o,d as r,e as m,f as p}from"./part-V4PS6MOA.js";import"./part-F6TKOEMA.js";export{p as PacketCard,o as useEnded,m as useIsDirect,r as useStateOf};
