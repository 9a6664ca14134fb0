import{c as o,d as r,e as m,f as p}from"./part-ZDSBSHOX.js";import"./part-7B2VB42W.js";export{p as PacketCard,o as useEnded,m as useIsDirect,r as useStateOf};
