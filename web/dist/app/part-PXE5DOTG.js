import{c as o,d as r,e as m,f as p}from"./part-4AVA5G5H.js";import"./part-6L5LYLWP.js";export{p as PacketCard,o as useEnded,m as useIsDirect,r as useStateOf};
