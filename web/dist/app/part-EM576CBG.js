import{c as o,d as r,e as m,f as p}from"./part-6KLACHOV.js";import"./part-PVFGOOTN.js";export{p as PacketCard,o as useEnded,m as useIsDirect,r as useStateOf};
