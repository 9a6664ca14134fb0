import{c as o,d as r,e as m,f as p}from"./part-H3LWOKW3.js";import"./part-6SFCOIBB.js";export{p as PacketCard,o as useEnded,m as useIsDirect,r as useStateOf};
