import{c as o,d as r,e as m,f as p}from"./part-BSHGA2N4.js";import"./part-X6SBV6IQ.js";export{p as PacketCard,o as useEnded,m as useIsDirect,r as useStateOf};
